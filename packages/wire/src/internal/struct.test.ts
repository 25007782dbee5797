import assert from "node:assert/strict";
import { test } from "node:test";
import { requestTypes } from "@quorate/core/internal";
import { buildRequest } from "@quorate/testkit";
import * as z from "zod";
import { requestSchema } from "../bodies.ts";

test("each number in a request is bounded by its Solidity type", () => {
  const json = z.encode(requestSchema, buildRequest()) as Readonly<Record<string, unknown>>;
  const numbers = requestTypes.Request.filter(({ type }) => type.startsWith("uint"));
  assert.equal(numbers.length, 15);
  for (const { name, type } of numbers) {
    const limit = 2n ** BigInt(type.slice("uint".length));
    const takes = (value: bigint): boolean => {
      const written = typeof json[name] === "string" ? value.toString() : Number(value);
      return requestSchema.safeParse({ ...json, [name]: written }).success;
    };
    assert.deepEqual([takes(limit - 1n), takes(limit)], [true, false], name);
  }
});
