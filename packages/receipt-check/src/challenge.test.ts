import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { checkChallengeDestination, drawChallenge, getChallengeAddress } from "./challenge.ts";
import { checkReceipt } from "./check-receipt.ts";
import { receiptLink, returnedReceipt } from "./links.ts";
import { mockQueryMarket } from "./mock/index.ts";

const income = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute: income, relation: "at-least", value: "100000" } as const;
const app = "https://app.example/";
const party = "harbor.example";
const back = "https://harbor.example/proof?visit=7";

test("a challenge returns to its exact address only", async () => {
  const text = drawChallenge(party, { back: "https://Harbor.example:443/proof?visit=7", now: 1_790_000_000 });
  assert.match(text, /^For harbor\.example, returning to https:\/\/harbor\.example\/proof\?visit=7, 2026-.*Z, \w{32}$/);
  assert.equal(getChallengeAddress(text), back);
  checkChallengeDestination(text, back);
  for (const other of [
    "https://user.harbor.example/proof?visit=7",
    "https://harbor.example:8443/proof?visit=7",
    "https://harbor.example/other?visit=7",
    "https://harbor.example/proof?visit=8",
    "https://harbor.example/proof?visit=7&next=https://evil.example",
    "https://harbor.example/proof",
  ])
    await assertCode(() => checkChallengeDestination(text, other), "WISH_INVALID");
});

test("a challenge for a link isn't signed by hand, and any other phrase is", async () => {
  await assertCode(() => checkChallengeDestination(drawChallenge(party, { back })), "CHALLENGE_INVALID");
  for (const text of [drawChallenge("Harbor Mortgage"), "desk 7, 12:00"]) checkChallengeDestination(text);
});

test("a challenge from an earlier release returns only to a plain page on its exact host", async () => {
  const text = drawChallenge(party, 1_790_000_000);
  for (const page of ["/", "/proof", "/flats/7/proof.html", "/proof?visit=a1-b2&lang=de"])
    checkChallengeDestination(text, `https://harbor.example${page}`);
  for (const name of ["localhost", "localhost:3000"])
    checkChallengeDestination(drawChallenge(name), "http://localhost:3000/");
  for (const other of [
    "https://user.harbor.example/",
    "https://harbor.example:8443/",
    "https://harbor.example/out?to=https://evil.example",
    "https://harbor.example/out?to=evil.example",
    "https://harbor.example/out?to=evil%2Eexample",
    "https://harbor.example//evil.example/",
    "https://harbor.example/out/evil.example",
    "https://harbor.example/~mallory/",
  ]) {
    const error = await assertCode(() => checkChallengeDestination(text, other), "WISH_INVALID");
    assert.match(error.message, /drawChallenge\(".+", \{ back \}\)/);
  }
});

test("a name can't smuggle in an address or a second line", async () => {
  for (const name of ["harbor.example, returning to https://evil.example/", "a\u2028b", "a\u202eb"])
    await assertCode(() => drawChallenge(name), "CHALLENGE_INVALID");
  await assertCode(() => drawChallenge(party, { back: "https://evil.example/" }), "RETURN_ADDRESS_INVALID");
});

test("a link that was redirected gets no signature, and a site can require its address", async () => {
  const market = mockQueryMarket();
  const text = drawChallenge(party, { back });
  const link = receiptLink({ statement, challenge: text }, { app, back });
  await assertCode(() => market.visit(link.replace("%2Fproof", "%2Fother")), "WISH_INVALID");
  const { receipt, signature = "0x" } = returnedReceipt(await market.visit(link)) ?? {};
  const check = async (address: string): Promise<unknown> => {
    const challenge = { text, signature, party, back: address };
    const { askerPresent, steps } = await checkReceipt(receipt, { accepts: { ...market.accepts, challenge } });
    return [askerPresent, steps[0]?.code];
  };
  assert.deepEqual(await check(back), [true, undefined]);
  assert.deepEqual(await check("https://harbor.example/other"), [false, "RECEIPT_CHALLENGE"]);
});

test("a challenge needs a name of up to 200 characters, and a time in seconds", async () => {
  assert.match(drawChallenge("n".repeat(200)), /^For n{200}, /);
  for (const name of [7, " ", "n".repeat(201)])
    await assertCode(() => drawChallenge(name as string), "CHALLENGE_INVALID");
  for (const now of [Date.now(), null])
    await assertCode(() => drawChallenge(party, now as number), "CHALLENGE_INVALID");
});

test("a link's challenge must visibly name the site that gets the signature", () => {
  const text = drawChallenge(party, { back });
  assert.throws(() => checkChallengeDestination(text.replace(party, "bank.example"), back), /it's for bank/);
  for (const unnamed of ["desk 7", text.replace(party, "har\u00adbor.example")])
    assert.throws(() => checkChallengeDestination(unnamed, back), /doesn't say whom/);
  assert.throws(() => checkChallengeDestination(drawChallenge("a.localhost"), "http://b.a.localhost/"), /plain page/);
});
