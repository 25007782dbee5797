import assert from "node:assert/strict";
import { test } from "node:test";
import { queryMarketAbi } from "@quorate/abi";
import { toFunctionSignature } from "viem";
import { answersAbi } from "./abi.ts";

test("the ABI subset matches the query market's", () => {
  const typesOf = (outputs: readonly { readonly type: string }[]): readonly string[] => outputs.map(({ type }) => type);
  for (const called of answersAbi) {
    const published = queryMarketAbi.find((item) => item.type === "function" && item.name === called.name);
    assert.ok(published?.type === "function");
    assert.equal(toFunctionSignature(called), toFunctionSignature(published));
    assert.deepEqual(typesOf(called.outputs), typesOf(published.outputs));
  }
});
