import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, fallback, type Hex, type PublicClient, toRlp } from "viem";
import {
  type Answers,
  buildReceiptChain,
  HEAD,
  type ReceiptChain,
  type ReceiptChange,
  refusePruned,
  SETTLED_AT,
} from "../../testing/receipt-chain.ts";
import { type CheckedCertificate, checkCertificate } from "../check-certificate.ts";
import { type Certificate, certificateLinkPart, encodeCertificate, parseCertificate } from "../parse/certificate.ts";

const chain = await buildReceiptChain();
const lasting = { ...chain.certificate, evidence: chain.evidence };

const NO_LOGS: Answers = { eth_getLogs: refusePruned };
const EMPTY_LOGS: Answers = { eth_getLogs: () => [] };
const refuseOld = (block: unknown, [tag]: readonly unknown[]) => (tag === "latest" ? block : refusePruned());
const NO_BODIES: Answers = { ...NO_LOGS, eth_getBlockByNumber: refuseOld };
const NO_HEADERS: Answers = { ...NO_BODIES, eth_getHeaderByNumber: refusePruned };

/** Checks a certificate at one endpoint for each of `answers`, and requires the providers that agreed. */
function check(given: Certificate, answers = [NO_LOGS], { endpoint, market }: ReceiptChain = chain) {
  const client = createPublicClient({ transport: fallback(answers.map(endpoint), { retryCount: 0 }) }) as PublicClient;
  return checkCertificate(given, { client, accepts: { ...market.accepts, providers: market.providers } });
}

function assertRefused({ verdict, sentence }: CheckedCertificate, reason: RegExp): void {
  assert.equal(verdict, "refused");
  assert.match(sentence, reason);
}

test("evidence tells who agreed and when, without logs or the blocks' transactions", async () => {
  for (const answers of [NO_LOGS, EMPTY_LOGS, NO_BODIES]) {
    const { verdict, settlement } = await check(lasting, [answers, answers]);
    assert.deepEqual([verdict, settlement?.settledAt, settlement?.confirmed], ["accepted", SETTLED_AT, true]);
  }
});

test("a header from one endpoint of two is unconfirmed, and one that they differ on doesn't count", async () => {
  const { verdict, settlement } = await check(lasting, [NO_HEADERS, NO_LOGS]);
  assert.deepEqual([verdict, settlement?.confirmed], ["accepted", false]);

  const lie = (block: object) => ({ ...block, receiptsRoot: testHash(9) });
  const liar = { ...NO_LOGS, eth_getBlockByNumber: lie, eth_getHeaderByNumber: lie };
  assert.equal((await check(lasting, [NO_LOGS, liar])).verdict, "unknown");
});

test("the logs still tell who agreed if the endpoints differ on a header", async () => {
  const lie = (block: { number: Hex }) => (block.number === "0x1" ? { ...block, receiptsRoot: testHash(9) } : block);
  assert.equal(
    (await check(lasting, [{}, { eth_getBlockByNumber: lie, eth_getHeaderByNumber: lie }])).verdict,
    "accepted",
  );
});

test("one endpoint's header counts, unconfirmed, where both answer null for a dropped block", async () => {
  const eth_getBlockByNumber = (block: unknown, [tag]: readonly unknown[]) => (tag === "latest" ? block : null);
  const answers = [NO_HEADERS, NO_BODIES].map((each) => ({ ...each, eth_getBlockByNumber }));

  const { verdict, settlement } = await check(lasting, answers);
  assert.deepEqual([verdict, settlement?.settledAt, settlement?.confirmed], ["accepted", SETTLED_AT, false]);
});

for (const [what, certificate, answers] of [
  ["an older certificate's logs are refused", chain.certificate, NO_LOGS],
  ["an older certificate's logs are silently dropped", chain.certificate, EMPTY_LOGS],
  ["the headers of its evidence are gone", lasting, NO_HEADERS],
] as const) {
  test(`says without a search that a full node would tell more, if ${what}`, async () => {
    const own = await buildReceiptChain();
    const given = { ...own.certificate, evidence: certificate.evidence && own.evidence };
    const { verdict, sentence, settlement } = await check(given, [answers], own);

    assert.deepEqual([verdict, settlement?.providers, settlement?.isPruned], ["unknown", undefined, true]);
    assert.match(sentence, /A full node .* would tell more/);
    assert.ok(own.calls.filter((method) => method === "eth_getLogs").length <= 2);
  });
}

const changeLogs =
  (change: (log: { topics: readonly Hex[] }) => object): ReceiptChange =>
  ({ logs }) => ({ logs: logs.map((log) => ({ ...log, ...change(log) })) });

// Each of these receipts is in a canonical block.
for (const [what, change] of Object.entries({
  "another job's event": changeLogs(({ topics }) => ({ topics: [topics[0], testHash(9), ...topics.slice(2)] })),
  "another contract's event": changeLogs(() => ({ address: testAddress(9) })),
  "an event of another kind": changeLogs(({ topics }) => ({ topics: [testHash(9), ...topics.slice(1)] })),
  "a malformed event": changeLogs(() => ({ data: "0x" })),
  "a failed transaction": () => ({ status: "0x0" }),
} satisfies Record<string, ReceiptChange>)) {
  test(`refuses evidence of ${what}`, async () => {
    for (const name of ["opened", "settled"]) {
      const own = await buildReceiptChain({ [name]: change });
      const forged = { ...own.certificate, evidence: own.evidence };
      assertRefused(await check(forged, [{}], own), /evidence doesn't prove/);
    }
  });
}

test("refuses evidence from a fork or another chain, and blocks that are wrong or don't exist", async () => {
  for (const name of ["opened", "settled"] as const) {
    const onFork = (block: { number: Hex }) =>
      Number(block.number) === lasting.blocks[name] ? { ...block, receiptsRoot: testHash(9) } : block;
    assertRefused(await check(lasting, [{ eth_getBlockByNumber: onFork }]), /doesn't match the chain/);

    for (const block of [7, HEAD + 1])
      assertRefused(await check({ ...lasting, blocks: { ...lasting.blocks, [name]: block } }), /match the chain/);
  }
});

test("refuses proofs that are truncated, swapped or of no receipt", async () => {
  const { opened, settled } = chain.evidence;
  for (const evidence of [
    { opened: opened.slice(0, -1), settled },
    { opened, settled: settled.slice(0, -1) },
    { opened: settled, settled: opened },
    { opened, settled: [toRlp(["0x20", "0x1234"])] },
    { opened, settled: "0x" as never },
  ])
    assertRefused(await check({ ...lasting, evidence }), /evidence doesn't prove/);
  assertRefused(await check({ ...lasting, evidence: { opened, settled: settled.slice(1) } }), /match the chain/);
});

test("only a certificate with evidence has version 3, in a file and in a link", () => {
  const json = JSON.parse(encodeCertificate(lasting));
  assert.deepEqual([json.version, JSON.parse(encodeCertificate(chain.certificate)).version], [3, 1]);
  assert.deepEqual(parseCertificate(`#/certificate/${certificateLinkPart(lasting)}`), lasting);
  assert.throws(
    () => parseCertificate(JSON.stringify({ ...json, version: 2 })),
    /fields that its version doesn't have/,
  );
});

test("doesn't parse proofs that are empty, huge or not hex", () => {
  const json = JSON.parse(encodeCertificate(lasting));
  for (const settled of [[], Array(17).fill("0xc0"), [`0x${"00".repeat(2 ** 21)}`], ["0xc"], ["0xzz"], [12], [null]]) {
    const text = JSON.stringify({ ...json, evidence: { ...json.evidence, settled } });
    assert.throws(() => parseCertificate(text), { code: "CERTIFICATE_INVALID", message: /evidence\.settled/ });
  }
});
