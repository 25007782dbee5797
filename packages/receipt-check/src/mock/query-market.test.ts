import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { createClient, custom } from "viem";
import {
  challengeMessage,
  checkReceipt,
  drawChallenge,
  parseReceipt,
  personOf,
  receiptLink,
  returnedReceipt,
} from "../internal.ts";
import { type MockReceiptKind, mockQueryMarket } from "./internal.ts";

const income = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute: income, relation: "at-least", value: "100000" } as const;
const papers = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };

const findings: readonly (readonly [MockReceiptKind, string, string | undefined])[] = [
  ["yes", "accepted", undefined],
  ["no", "accepted", undefined],
  ["expired", "refused", "RECEIPT_STALE"],
  ["forged", "refused", "RECEIPT_PROOF"],
  ["copied", "refused", "RECEIPT_CHALLENGE"],
];

test("each kind of mock receipt gets its verdict after a round trip through a link", async () => {
  const market = mockQueryMarket();
  const back = "https://harbor.example/proof";
  for (const [kind, verdict, code] of findings) {
    const text = drawChallenge("harbor.example");
    const link = receiptLink({ statement, challenge: text }, { app: "https://app.example/", back });
    const { receipt, signature } = returnedReceipt(await market.visit(link, { papers, kind })) ?? {};
    assert.ok(signature !== undefined);
    const challenge = { text, signature, party: "harbor.example" };
    const accepts = { ...market.accepts, statement, person: personOf(papers), challenge };
    const checked = await checkReceipt(receipt, { accepts, client: market.client });
    const problem = checked.steps.find((step) => step.state === "refused");
    assert.deepEqual([kind, checked.verdict, problem?.code], [kind, verdict, code]);
    assert.equal(checked.isYes, kind === "yes");
  }
  await assertCode(() => market.visit("https://app.example/"), "WISH_INVALID");
});

test("a misspelled or misplaced maximum age or challenge isn't ignored", async () => {
  const market = mockQueryMarket();
  const receipt = market.receipt({ statement, papers });
  const accepts = { ...market.accepts, statement, person: personOf(papers) };
  const now = Math.floor(Date.now() / 1_000) + 10 * 86_400;
  const { steps } = await checkReceipt(receipt, { accepts: { ...accepts, maxAgeS: 86_400 }, now });
  assert.equal(steps[0]?.code, "RECEIPT_STALE");

  const misnamed = { ...accepts, maxAge: 86_400 };
  await assert.rejects(checkReceipt(receipt, { accepts: misnamed }), { code: "ACCEPTS_INVALID", message: /maxAgeS/ });
  for (const outside of [{ challenge: { text: "a", signature: "0x00" } }, { maxAgeS: 1 }])
    await assertCode(() => checkReceipt(receipt, { accepts, ...outside }), "ACCEPTS_INVALID");
});

test("serves its chain to other processes, with plain JSON settings", async () => {
  const market = mockQueryMarket();
  const receipt = market.receipt({ statement, papers });
  const accepts = { ...JSON.parse(JSON.stringify(market.accepts)), statement, person: personOf(papers) };
  const { verdict, confirmed } = await checkReceipt(JSON.stringify(receipt), { accepts, rpc: await market.listen() });
  assert.deepEqual([verdict, confirmed], ["accepted", true]);
  const elsewhere = await checkReceipt(receipt, { accepts, client: mockQueryMarket().client });
  assert.equal(elsewhere.steps.find((step) => step.state === "refused")?.code, "RECEIPT_UNANSWERED");
});

test("accepts a receipt as text, as JSON, or already parsed", async () => {
  const receipt = mockQueryMarket().receipt({ statement, papers });
  const forms = [JSON.stringify(receipt), receipt, parseReceipt(receipt)];
  assert.equal(new Set(forms.map((form) => challengeMessage(form, "words"))).size, 1);
  const error = await assertCode(() => parseReceipt("<!doctype html><title>Home</title>"), "RECEIPT_INVALID");
  assert.match(error.message, /address may be wrong/);
});

test("aborts a check even if the endpoint never responds", async () => {
  const market = mockQueryMarket();
  const client = createClient({ transport: custom({ request: () => new Promise(() => {}) }) });
  const accepts = { ...market.accepts, statement, person: personOf(papers) };
  const options = { accepts, client, signal: AbortSignal.timeout(50) };
  await assert.rejects(checkReceipt(market.receipt({ statement, papers }), options), { name: "TimeoutError" });
});

test("a verdict can be sent as JSON, with a receipt that can be read again", async () => {
  const market = mockQueryMarket();
  const receipt = market.receipt({ statement, papers });
  const accepts = { ...market.accepts, statement, person: personOf(papers) };
  const checked = await checkReceipt(receipt, { accepts, client: market.client });

  const json = JSON.parse(JSON.stringify({ ...checked }));
  assert.deepEqual(
    [json.isYes, parseReceipt(json.receipt), BigInt(json.signals[0].value)],
    [true, checked.receipt, checked.signals[0]?.value],
  );
  assert.deepEqual(structuredClone(checked), checked);
});
