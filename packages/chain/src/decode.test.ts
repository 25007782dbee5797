import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { isQuorateError } from "@quorate/core";
import fc from "fast-check";
import { encodeAbiParameters, encodeEventTopics, type Hex, keccak256, toEventSelector, toHex } from "viem";
import { decodeMarketLog, marketEvents } from "./decode.ts";
import type { RawLog } from "./types.ts";

const jobId: Hex = `0x${"07".repeat(32)}`;
const commitment: Hex = `0x${"09".repeat(32)}`;

function buildLog(topics: Hex[], data: Hex): RawLog {
  return {
    address: "0x1111111111111111111111111111111111111111",
    topics,
    data,
    blockNumber: 5,
    blockHash: `0x${"05".repeat(32)}`,
    transactionHash: `0x${"06".repeat(32)}`,
    transactionIndex: 0,
    logIndex: 3,
  };
}

const topics = encodeEventTopics({ abi: jobMarketAbi, eventName: "CommitmentPlaced", args: { jobId } }) as Hex[];
const data = encodeAbiParameters([{ type: "uint8" }, { type: "bytes32" }], [2, commitment]);

test("decodes a market log into an event with typed arguments and the original log", () => {
  const log = buildLog(topics, data);
  const event = decodeMarketLog(log);
  assert.ok(event?.name === "CommitmentPlaced");
  assert.deepEqual(event.args, { jobId, place: 2, commitment });
  assert.equal(event.log, log);
});

test("skips unknown events, also between known ones", () => {
  const unknown = buildLog([keccak256(toHex("Later(uint256)"))], "0x");
  assert.equal(decodeMarketLog(unknown), undefined);
  assert.equal(decodeMarketLog(buildLog([], "0x")), undefined);
  const block = { number: 5, hash: jobId, parentHash: jobId, timestamp: 1, logs: [unknown, buildLog(topics, data)] };
  assert.deepEqual(
    marketEvents([block]).map(({ name }) => name),
    ["CommitmentPlaced"],
  );
});

test("throws a coded error for a known event with malformed data", () => {
  assert.throws(
    () => decodeMarketLog(buildLog(topics, "0x01")),
    (error) => isQuorateError(error, "LOG_UNKNOWN"),
  );
});

test("decodes or rejects arbitrary event data promptly", () => {
  // Lengths and offsets that are circular or out of bounds.
  const word = fc
    .oneof(
      fc.nat(40).map((n) => BigInt(32 * n)),
      fc.nat(300).map(BigInt),
      fc.constantFrom(2n ** 31n, 2n ** 53n, 2n ** 256n - 1n),
    )
    .map((value) => value.toString(16).padStart(64, "0"));
  const events = jobMarketAbi.filter((item) => item.type === "event");
  fc.assert(
    fc.property(fc.constantFrom(...events), fc.array(word, { maxLength: 60 }), (event, words) => {
      const indexed = event.inputs.filter((input) => input.indexed).map(() => jobId);
      try {
        decodeMarketLog(buildLog([toEventSelector(event), ...indexed], `0x${words.join("")}`));
      } catch (error) {
        assert.ok(isQuorateError(error, "LOG_UNKNOWN"), error as Error);
      }
    }),
    { seed: 31, numRuns: 2_000 },
  );
});
