import assert from "node:assert/strict";
import { test } from "node:test";
import { toDenseLinkPart, toLinkPart } from "@quorate/core/internal";
import { findReceiptLink } from "./find-receipt-link.ts";

const toUrl = (part: string): string => `https://market.example/#/check/${part}`;
const receipt = { type: "receipt", text: "yes ".repeat(20) };

test("finds a receipt's link among words, line breaks and tracking parameters", () => {
  for (const part of [toLinkPart(receipt), toDenseLinkPart(receipt), "A".repeat(22)]) {
    const url = toUrl(part);
    for (const text of [
      url,
      `See ${url}, please.`,
      `${url}?utm_source=mail`,
      `> ${url.slice(0, 40)}\n> ${url.slice(40)}`,
    ])
      assert.equal(findReceiptLink(text), part, text);
  }
});

test("takes no link that is cut off, or one of several", () => {
  const [first, second] = [toUrl(toLinkPart(receipt)), toUrl(toLinkPart({}))];
  for (const text of [first.slice(0, -9), `${first} or ${second}`, JSON.stringify({ link: first }), "hello"])
    assert.equal(findReceiptLink(text), undefined, text);
});
