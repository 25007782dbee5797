import assert from "node:assert/strict";
import { test } from "node:test";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import { testAddress } from "@quorate/testkit";
import { createToken } from "../chain/token.ts";
import { parseOffers } from "./offers.ts";

test("echoes only the amounts that were typed", () => {
  const silent = createToken(testAddress(1), "TEST", 6);
  const echoed: string[] = [];
  const parse = (text: string, option: string): bigint => {
    echoed.push(option);
    return silent.parse(text, option);
  };
  const definition = { attributes: [], scorecards: [] } as unknown as DatasetDefinition;
  parseOffers({ name: "Harbor", grace: "1h", valid: "1d", bond: "3" }, definition, { ...silent, parse }, silent);
  assert.deepEqual(echoed, ["--bond"]);
});
