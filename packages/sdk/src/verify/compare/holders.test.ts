import assert from "node:assert/strict";
import { test } from "node:test";
import { jobIdOf } from "@quorate/core";
import { createPublicClient, custom, fallback, type PublicClient } from "viem";
import { mockJobMarket } from "../../client/mock/index.ts";
import { fetchOrigins } from "../../jobs/origins/fetch-origins.ts";
import { loadProgram } from "../../load/load-program.ts";
import type { LoadedProgram } from "../../load/types.ts";
import { makePackage } from "../../programs/make-package.ts";
import {
  createArchive,
  createToken,
  type Endpoint,
  getAccount,
  makeTransfer,
  type TestLog,
  TOKEN,
  TRANSFER,
  toWords,
} from "../../testing/origin-chain.ts";
import { checkCertificate } from "../check-certificate.ts";
import { parseCertificate } from "../parse/certificate.ts";

const market = mockJobMarket();
const program = "holder-rewards";
const recipe = {
  version: 1,
  kind: "events",
  chainId: 31_337,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 10,
} as const;
const MINTS = [makeTransfer(10, 0, 1, 900), makeTransfer(20, 0, 2, 100)];

/** A token that also moves balances without an event. */
const withSilent = (...moves: TestLog[]): Endpoint => createArchive(MINTS, createToken([...MINTS, ...moves]));

function connect(...endpoints: Endpoint[]): PublicClient {
  const transports = endpoints.map((endpoint) => {
    const request: Endpoint = async (call) =>
      JSON.stringify(call).toLowerCase().includes(market.accepts.market)
        ? market.client.request(call as never)
        : endpoint(call);
    return custom({ request } as never, { retryCount: 0 });
  });
  return createPublicClient({ transport: fallback(transports, { retryCount: 0 }) }) as PublicClient;
}

async function load(client: PublicClient, settings = {}): Promise<LoadedProgram> {
  const origins = await fetchOrigins([recipe], { client });
  return loadProgram({ program, settings: { total: "9", ...settings } }, { origins });
}

const check = (pkg: LoadedProgram, client: PublicClient, settings = {}) =>
  checkCertificate(market.certificate("42\n", { prepared: makePackage(pkg) }), {
    client,
    knownProviders: market.providers,
    accepts: { ...market.accepts, program, settings: { total: "9", ...settings } },
  });

function assertQualified({ sentence, caveats, explanation }: Awaited<ReturnType<typeof check>>, words: RegExp): void {
  assert.match(sentence, /^Accepted .* holders may be missing or wrong/);
  assert.equal(caveats.length, 1);
  assert.match(`${caveats[0]?.words}`, words);
  assert.match(`${explanation.at(-1)}`, /that the data is true/);
}

test("balances that change without an event are refused before payment, and qualify a certificate", async () => {
  const cases: readonly (readonly [Endpoint, RegExp, object?])[] = [
    [withSilent(makeTransfer(30, 1, 0, 900)), /0x0+1 a balance of 900, but the token reports 0\./],
    [withSilent(makeTransfer(30, 0, 2, 100)), /0x0+2 a balance of 100, but the token reports 200\./],
    [withSilent(makeTransfer(30, 1, 2, 1)), /balance of 900, but the token reports 899\./],
    [withSilent(makeTransfer(30, 0, 3, 5)), /1000 in all, but .* 1005\./],
    [withSilent(makeTransfer(30, 1, 3, 5)), /100 in all, but .* 105\./, { exclude: getAccount(1) }],
    [withSilent(makeTransfer(30, 1, 2, 5), makeTransfer(50, 2, 1, 5)), /At block 40,/, { earlier: "4\u200b0:7" }],
  ];
  for (const [token, message, settings] of cases) {
    await assert.rejects(load(connect(token), settings), { code: "ORIGIN_MISMATCH", message });

    const paidAnyway = await load(connect(withSilent()), settings);
    assertQualified(await check(paidAnyway, connect(token), settings), message);
  }
});

test("correct rewards get no warning and no caveat", async () => {
  const keepsBurned = createArchive([...MINTS, makeTransfer(30, 2, 0, 100)], (data) =>
    toWords(data.length === 10 ? 1_000 : ([100, 900][Number(data.at(-1))] ?? 0)),
  );
  const cases: readonly (readonly [Endpoint, object?])[] = [
    [withSilent(), { earlier: "10:5, 20:5" }],
    [withSilent(makeTransfer(30, 1, 0, 400)), { exclude: getAccount(1) }],
    [keepsBurned],
  ];
  for (const [token, settings] of cases) {
    const pkg = await load(connect(token), settings);
    const { caveats, origins } = await check(pkg, connect(token), settings);

    assert.deepEqual([pkg.notes, caveats], [undefined, []]);
    assert.match(`${origins?.[0]?.description}`, /total supply and a sample of balances match/);
  }
});

test("balances that can't be compared give a warning and a caveat", async () => {
  const cases: readonly (readonly [PublicClient, RegExp, object?])[] = [
    [connect(createArchive(MINTS, () => assert.fail("missing trie node"))), /archive endpoint is needed/],
    [connect(createArchive(MINTS, () => assert.fail("execution reverted"))), /doesn't report/],
    [connect(createArchive(MINTS, () => "0x")), /doesn't report/],
    [connect(withSilent(), withSilent(makeTransfer(30, 1, 0, 1))), /contradict each other/],
    [connect(withSilent()), /ends before/, { earlier: "6000:5" }],
  ];
  for (const [client, words, settings] of cases) {
    const pkg = await load(client, settings);
    assert.match(`${pkg.notes}`, words);
    assertQualified(await check(pkg, client, settings), words);
  }
});

test("an invented list is qualified, with no origin, a job's, or one on an unknown chain", async () => {
  const client = connect(withSilent());
  const source = { program, settings: { total: "9" } };
  const list = `block,from,to,value\n1,${getAccount(0)},${getAccount(5)},1000\n`;
  const earlier = parseCertificate(market.certificate(list));
  const job = { version: 1, kind: "job", jobId: jobIdOf(earlier.request, market.accepts) } as const;

  const typed = await loadProgram({ ...source, files: { "transfers.csv": list } });
  const printed = await loadProgram(source, { origins: await fetchOrigins([job], { certify: async () => earlier }) });
  for (const pkg of [typed, printed]) {
    assert.match(`${pkg.notes}`, /could be made up/);
    assertQualified(await check(pkg, client), /could be made up/);
  }

  const origin = { ...recipe, file: "a.csv", chainId: 7, block: 10, blockHash: toWords(1) };
  const elsewhere = await loadProgram(source, { origins: [{ origin, bytes: earlier.result, description: "" }] });
  assertQualified(await check(elsewhere, client), /None of your RPC endpoints/);
});

test("each check draws its own sample, which always has the largest holders", async () => {
  const mints = Array.from({ length: 300 }, (_, index) => makeTransfer(10 + index, 0, index + 1, index + 1));
  const pkg = await load(connect(createArchive(mints)));
  const recordSample = async (): Promise<ReadonlySet<number>> => {
    const asked = new Set<number>();
    const recording = createArchive(mints, (data, block) => {
      if (data.length > 10) asked.add(Number(`0x${data.slice(10)}`));
      return createToken(mints)(data, block);
    });
    await check(pkg, connect(recording));
    return asked;
  };

  const [first, second] = [await recordSample(), await recordSample()];
  assert.deepEqual([first.size, first.has(300), first.has(291)], [40, true, true]);
  assert.notDeepEqual(first, second);
});
