import assert from "node:assert/strict";
import { test } from "node:test";
import { DRAW_LATER, drawNote, drawSource, type SeedSource } from "@quorate/programs/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { type Hex, numberToHex, type PublicClient, stringToHex, TransactionNotFoundError } from "viem";
import { checkDraw, drawnByBlock } from "../jobs/draws/check-draw.ts";
import { failWith, hangUp } from "../testing/fake-chain.ts";
import {
  BY_BEACON,
  BY_BLOCK,
  COMMITTED_AT,
  createDrawChain,
  DRAW,
  getDrawArguments,
  LOCKED,
  type Registered,
  SEED,
  SEED_TIME,
} from "../testing/locked-draw.ts";
import { type VerifiedDraw, type VerifyDrawParameters, verifyDraw } from "./verify-draw.ts";

const requester = testAddress(1);
const job = { program: DRAW, listHash: LOCKED.list, requester, chainId: 10 };

type Changes = Partial<VerifyDrawParameters> & Registered & { readonly settings?: Record<string, string> };

function verify(source: SeedSource, changes: Changes = {}): Promise<VerifiedDraw> {
  const { settings, number, committedAt, seedTime, ...parameters } = changes;
  const client = createDrawChain(source, changes);
  return verifyDraw({ ...job, args: getDrawArguments(source, settings), client, ...parameters });
}

test("a beacon's draw passes with the least margin, and has a caveat until the reader gives its time", async () => {
  const { state, seed, caveat } = await verify(BY_BEACON, { notBefore: COMMITTED_AT });
  assert.deepEqual([state, seed, caveat], ["passed", "beacon", undefined]);
  assert.doesNotMatch(`${(await verify(BY_BEACON)).caveat}`, /undefined/);
});

test("a block's draw keeps its own caveat, and only a named one gets another about its time", async () => {
  const dated = await verify(BY_BLOCK, { committedAt: SEED_TIME - 1, notBefore: 1 });
  assert.deepEqual([dated.state, dated.seed], ["passed", "block"]);
  assert.ok((await verify(BY_BLOCK)).caveat?.endsWith(`, and ${dated.caveat}`));

  const unnamed = { ...BY_BLOCK, id: { unnamed: "0".repeat(16) } };
  assert.equal((await verify(unnamed)).state, "passed");
  assert.deepEqual(await verify(unnamed), await verify(unnamed, { notBefore: 1 }));
});

for (const [what, source, changes, reason] of [
  ["has a hidden character in its name", { ...BY_BLOCK, id: { name: "May\u200b raffle" } }, {}, /hidden or unusual/],
  ["uses the test beacon", { ...BY_BEACON, beacon: "the test beacon" }, {}, /only on a local chain/],
  ["has another seed than its round", BY_BEACON, { settings: { seed: testHash(1) } }, /isn't round 1000/],
  ["was never locked", BY_BLOCK, { number: 0n }, /didn't lock/],
  ["has another list", BY_BLOCK, { listHash: "0".repeat(64) }, /ones that were locked/],
  ["has another program", BY_BLOCK, { program: { ...DRAW, sha256: "0".repeat(64) } }, /ones that were locked/],
  ["has other settings", BY_BLOCK, { settings: { seats: "2" } }, /ones that were locked/],
  ["was locked for a beacon", BY_BLOCK, { client: createDrawChain(BY_BEACON) }, /ones that were locked/],
  ["was locked too close to its round", BY_BEACON, { committedAt: COMMITTED_AT + 1 }, /so soon/],
  ["was locked in its own block", BY_BLOCK, { committedAt: SEED_TIME }, /so soon/],
  ["uses another round", BY_BEACON, { seedTime: SEED_TIME + 1 }, /round or block/],
  ["uses the block before", { ...BY_BLOCK, block: 99n }, {}, /round or block/],
  ["uses the block after", { ...BY_BLOCK, block: 101n }, {}, /round or block/],
  ["has another seed than its block", BY_BLOCK, { settings: { seed: testHash(1) } }, /round or block/],
  ["was locked before its announcement", BY_BLOCK, { notBefore: COMMITTED_AT + 1 }, /before/],
  ["has its seed twice", BY_BLOCK, { args: [...getDrawArguments(BY_BLOCK), `seed=${SEED}`] }, /setting twice/],
  ["has an unknown setting", BY_BLOCK, { settings: { luck: "1" } }, /setting twice/],
] satisfies [string, SeedSource, Changes, RegExp][]) {
  test(`refuses a draw that ${what}`, async () => {
    const { state, words } = await verify(source, changes);
    assert.equal(state, "refused");
    assert.match(words, reason);
  });
}

test("a typed seed, a check without a chain and a chain that hangs prove nothing", async () => {
  const typed = await verify(BY_BLOCK, { args: getDrawArguments("dice"), notBefore: 1 });
  assert.deepEqual([typed.state, typed.seed], ["skipped", "typed"]);
  assert.equal((await verify(BY_BLOCK, { client: undefined })).state, "skipped");

  const client = { ...createDrawChain(BY_BLOCK), getCode: () => new Promise<never>(() => {}) };
  assert.equal((await verify(BY_BLOCK, { client, signal: AbortSignal.abort() })).state, "unknown");
});

test("a block's draw is checked by its headers once the endpoint has dropped the blocks", async () => {
  const whole = createDrawChain(BY_BLOCK);
  const getBlock = failWith(new Error("pruned history unavailable"));
  const request = async ({ params }: { params: [Hex] }) => {
    const { hash, timestamp } = await whole.getBlock({ blockNumber: BigInt(params[0]) });
    return { hash, timestamp: numberToHex(timestamp) };
  };
  const check = async (source: SeedSource, others: object) =>
    (await verify(source, { client: { ...whole, getBlock, ...others } as PublicClient })).state;

  assert.equal(await check(BY_BLOCK, { request }), "passed");
  assert.equal(await check({ ...BY_BLOCK, block: 101n }, { request }), "refused");
  assert.equal(await check(BY_BLOCK, { request: async () => null }), "unknown");
});

// Before the registry, a transaction with a note locked a draw.
const note = testHash(7);
const noted = drawSource({ chainId: 10, block: 100n, note });
const writeNote = (settings: readonly string[]): Hex => stringToHex(drawNote({ ...LOCKED, settings }));
const transaction = { hash: note, from: requester, blockNumber: 100n - DRAW_LATER, input: writeNote(LOCKED.settings) };

function createNoteChain(changes: object = {}, byHash?: () => Promise<never>, transactions = [note]): PublicClient {
  const getTransaction = async ({ hash }: { hash?: Hex }) =>
    hash && byHash ? byHash() : { ...transaction, ...changes };
  return { getTransaction, getBlock: async () => ({ hash: SEED, transactions }) } as unknown as PublicClient;
}

const unindexed = failWith(new TransactionNotFoundError({ hash: note }));

for (const [what, changes, expected] of [
  ["is in order", {}, /^passed/],
  ["is on another chain", { chainId: 1 }, /^refused/],
  ["has another seed", { args: getDrawArguments(noted, { seed: testHash(1) }) }, /^refused/],
  ["has another list", { listHash: "0".repeat(64) }, /^refused/],
  ["was locked by somebody else", { requester: testAddress(2) }, /^refused/],
  ["was locked in another block", { client: createNoteChain({ blockNumber: 1n }) }, /^refused/],
  ["has to be after an announcement", { notBefore: 1 }, /^refused/],
  ["is checked without a chain", { client: undefined }, /^skipped/],
  ["is found only through its block", { client: createNoteChain({}, unindexed) }, /^passed/],
  ["isn't in its block", { client: createNoteChain({}, unindexed, []) }, /^unknown.*doesn't have transaction/],
  ["isn't where its block says", { client: createNoteChain({ hash: testHash(8) }, unindexed) }, /^unknown/],
  ["gets no response", { client: createNoteChain({}, hangUp) }, /^unknown.*reach the chain/],
] satisfies [string, Partial<VerifyDrawParameters>, RegExp][]) {
  test(`the verdict on a noted draw that ${what}`, async () => {
    const { state, words } = await verifyDraw({
      ...job,
      args: getDrawArguments(noted),
      client: createNoteChain(),
      ...changes,
    });
    assert.match(`${state} ${words}`, expected);
  });
}

test("a script's seed may have any name, unless another setting could be taken for it or for a second one", async () => {
  const check = (locked: readonly string[]): Promise<void> => {
    const settings = [...locked, `luck=${SEED}`, `from=${noted}`];
    const parameters = { ...job, drawn: drawnByBlock(settings) ?? assert.fail(), draw: { ...LOCKED, settings } };
    return checkDraw(createNoteChain({ input: writeNote(locked) }), parameters);
  };
  await check(["a=1"]);

  for (const locked of [["seed=1"], ["a=1", "a=2"], ["a=1\nb=2"]]) await assertCode(check(locked), "DRAW_REFUSED");
});
