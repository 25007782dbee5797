import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { fromLinkPart } from "@quorate/core/internal";
import { assertCode } from "@quorate/testkit";
import { drawChallenge } from "./challenge.ts";
import { checkReturnAddress, parseReceiptRequest, receiptLink, returnedReceipt, returnWithReceipt } from "./links.ts";

const income = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute: income, relation: "at-least", value: "100000" } as const;

describe("a return address", () => {
  test("may be a web page or a page on localhost", () => {
    for (const address of [
      "https://harbor.example/apply?id=7",
      "http://localhost:3000/",
      "http://127.0.0.1/",
      "http://[::1]:80/back",
    ]) {
      assert.equal(checkReturnAddress(address), new URL(address).href);
    }
    assert.equal(checkReturnAddress("https://härbor.example"), "https://xn--hrbor-gra.example/");
  });

  test("can't be anything else", async () => {
    for (const address of [
      "javascript:alert(1)",
      "data:text/html,hello",
      "http://harbor.example/",
      "http://localhost.evil.example/",
      "http://127.0.0.1.evil.example/",
      "https://harbor.example@evil.example/",
      "https://harbor.example/#quorate-consent=",
      "https://harbor.example/#",
      "//evil.example",
      "/apply",
      "",
      `https://harbor.example/${"a".repeat(2_000)}`,
    ]) {
      await assertCode(() => checkReturnAddress(address), "RETURN_ADDRESS_INVALID");
    }
  });

  test("must belong to the domain that the asker uses as its name", async () => {
    for (const name of ["harbor.example", " Harbor.Example ", "Harbor Mortgage", "", "Nr. 5"]) {
      assert.equal(checkReturnAddress("https://rent.harbor.example/", name), "https://rent.harbor.example/");
    }
    for (const name of ["evil.example", "arbor.example", "härbor.example"]) {
      await assertCode(() => checkReturnAddress("https://harbor.example/", name), "RETURN_ADDRESS_INVALID");
    }
  });
});

test("names a link's missing fields for plain JavaScript callers", async () => {
  const make = (request: unknown, parameters: unknown) => () => receiptLink(request as never, parameters as never);
  await assertCode(make({ statement }, { app: "https://app.example/" }), "RETURN_ADDRESS_INVALID");
  await assertCode(make({ statement }, { app: "app", back: "https://harbor.example/" }), "RETURN_ADDRESS_INVALID");
  await assertCode(make(undefined, { app: "https://app.example/", back: "https://harbor.example/" }), "WISH_INVALID");
  await assertCode(() => drawChallenge("harbor.example", Date.now()), "CHALLENGE_INVALID");
  assert.equal(returnedReceipt(undefined as never), undefined);
});

test("a link requests a receipt, which comes back with its signature", async () => {
  const back = "https://harbor.example/proof";
  const challenge = drawChallenge("harbor.example", 1_790_000_000);
  const { hash } = new URL(receiptLink({ statement, challenge }, { app: "https://app.example/", back }));
  const [, part = "", address] = /^#\/prove\/([\w-]+)\?back=(.+)$/.exec(hash) ?? [];
  assert.equal(decodeURIComponent(address ?? ""), back);
  assert.deepEqual(parseReceiptRequest(fromLinkPart(part), back), { statement, challenge });
  for (const [request, words] of [
    [{}, /statement: /],
    [{ statement: { ...statement, value: "much" } }, /statement: The value of "yearly income"/],
    [{ statement, challenge: "Anything" }, /doesn't say whom it's for/],
    [{ statement, challenge: drawChallenge("bank.example") }, /for bank\.example, .* returns to harbor\.example/],
  ] as const) {
    const error = await assertCode(() => parseReceiptRequest(request, back), "WISH_INVALID");
    assert.match(error.message, words);
  }

  const returning = { receipt: { version: 1 }, signature: "0xab" } as const;
  assert.deepEqual(returnedReceipt(returnWithReceipt(back, returning)), returning);
  assert.equal(returnedReceipt(back), undefined);
  await assertCode(() => returnedReceipt(`${back}#quorate-receipt=AA`), "RETURNED_RECEIPT_INVALID");
});
