import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { canonicalJson, utf8 } from "@quorate/core/internal";
import { buildManifest } from "@quorate/testkit";
import { formatAmount } from "../../../lib/format.ts";
import { describeDiagnosis } from "./offers/diagnosis.ts";
import { listCodeFiles, revealsRecipes, sentence } from "./words.ts";

const unit = { symbol: "tUSD", decimals: 6 };
const format = (amount: bigint): string => formatAmount(amount, unit);

it("turns a clause into a sentence", () => {
  assert.equal(sentence("it has expired"), "It has expired.");
});

describe("why nobody offers", () => {
  const facts = {
    record: {
      request: { priceCeiling: 5_000_000n },
      requirements: { engine: { name: "quickjs", version: "1" } },
    } as never,
    needed: 20_000_000n,
    available: 1_000_000n,
    relays: 2,
    refused: 1,
    format,
  };
  const say = (code: Parameters<typeof describeDiagnosis>[0]["code"]): string =>
    describeDiagnosis({ code, message: "" }, facts).text;

  it("is said with amounts in the token's unit", () => {
    assert.match(say("REQUESTER_CANNOT_FUND"), /cost up to 20\.00\stUSD, and you have 1\.00\stUSD/);
    assert.match(say("NO_ENGINE"), /quickjs 1/);
    assert.match(say("ALL_OFFERS_REFUSED"), /1 offer came/);
  });
});

it("lists the files that a certificate shows as code, without the manifest", () => {
  const bytes = new Uint8Array();
  const parts = ["", "query.sql", "customers.sql"].map((name, index) => ({ index, salt: "0x" as const, name, bytes }));
  assert.deepEqual(listCodeFiles({ package: { hashes: [], parts } }), ["query.sql", "customers.sql"]);
  assert.deepEqual(listCodeFiles({ package: { contentKey: "0x", bytes } }), []);
  assert.deepEqual(listCodeFiles({}), []);
});

it("notices that showing the program reveals a recipe", () => {
  const show = (env: Record<string, string>) => {
    const bytes = utf8(canonicalJson(buildManifest({ env })));
    return { package: { hashes: [], parts: [{ index: 0, salt: "0x" as const, name: "", bytes }] } };
  };
  assert.deepEqual([show({ QUORATE_ORIGINS_0: "[]" }), show({ A: "1" }), {}].map(revealsRecipes), [true, false, false]);
});
