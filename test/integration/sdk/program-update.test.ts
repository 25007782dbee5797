// What began with a ready program's previous version is finished after an update, and never paid for or drawn again.
import assert from "node:assert/strict";
import { after, before, type TestContext, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Package, programHashOf } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { drawSeed, toFixedDraw } from "@quorate/sdk/draws";
import { memorySendingStore } from "@quorate/sdk/internal";
import { createJobClient, memoryRunStore, type RunEvent, runBatch, runJob } from "@quorate/sdk/internal/jobs";
import { memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { loadProgram, type ProgramSource } from "@quorate/sdk/node";
import { getAbiItem } from "viem";
import { findLockedPackage } from "../../../packages/sdk/src/jobs/draws/find-locked.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, startChain } from "./fixture.ts";
import { scriptedProviders } from "./scripted-provider.ts";
import { serveConcurrently } from "./serve-jobs.ts";

/** Its copy and its result both differ between the versions. */
const BY_TOKEN = { files: { "paid.csv": "Token,Amount\nPepe,5\nShiba,70\nPepe,1\n" } };

let chain: Chain;
before(async () => {
  chain = await startChain("hardhat");
  await chain.mint(chain.account(1).address, 10_000n * PRICE);
});
after(() => chain.stop());

async function load(program: string, source: Omit<ProgramSource, "program">): Promise<Package> {
  const { manifest, files } = await loadProgram({ ...source, program }, { rehearse: true });
  return { manifest, files };
}

function withEngine({ manifest, files }: Package, version: string): Package {
  return { manifest: { ...manifest, engine: { name: "quickjs", version } }, files };
}

async function setUp(t: TestContext) {
  const snapshot = await chain.test.snapshot();
  const relays = memoryRelays(chain.domain);
  const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
  const stop = new AbortController();
  const serving = serveConcurrently(chain, relays, providers, stop.signal);
  t.after(async () => {
    stop.abort();
    await serving;
    await chain.test.revert({ id: snapshot });
  });

  const client = createJobClient({
    client: chain.client(1),
    relays,
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy: parseTrustPolicy({ version: 1, allow: providers.map(({ address }) => ({ provider: address })) }),
    pollIntervalMs: 50,
    selfHelp: "off",
  });
  const event = getAbiItem({ abi: jobMarketAbi, name: "JobOpened" });
  return {
    client,
    options: jobOptions(chain, { setVotes: false }),
    countPaid: async () => (await chain.public.getLogs({ address: chain.domain.market, event, fromBlock: 0n })).length,
  };
}

for (const [id, engine] of [
  ["march", "0.32.0+8"],
  [undefined, "0.32.0+9"],
] as const) {
  test(`a paid job on ${engine} resumes with its own program's result, ${id ? "with" : "without"} an id`, async (t) => {
    const { client, options, countPaid } = await setUp(t);
    const earlier = withEngine(await load("totals@1.1", BY_TOKEN), engine);
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(
      runJob(client, { package: earlier, options, id, localRun: false }, { signal: stop.signal, onEvent }),
    );

    const { text, dishonest, verified } = await runJob(
      client,
      { package: await load("totals", BY_TOKEN), options, id },
      { verify: true },
    );
    assert.deepEqual([JSON.parse(text).total, dishonest, verified, await countPaid()], ["76", [], true, 1]);
  });
}

test("a batch isn't paid for again", async (t) => {
  const { client, options, countPaid } = await setUp(t);
  const batch = { options, tasks: [{ args: [] }, { args: ["decimal=point"] }] };
  const first = await runBatch(client, {
    ...batch,
    package: withEngine(await load("totals@1.1", BY_TOKEN), "0.32.0+8"),
  });

  const again = await runBatch(client, { ...batch, package: await load("totals", BY_TOKEN) });
  assert.deepEqual([again.results, again.problems, await countPaid()], [first.results, [], 1]);
});

for (const name of [undefined, "May raffle"]) {
  test(`a locked draw keeps its version and seed, ${name ? "with" : "without"} a name`, async () => {
    const client = { ...chain.client(1), sending: memorySendingStore() };
    const list = { files: { "list.csv": "name\nAda\nBela\nChidi\n" } };
    const draw = (pkg: Package) =>
      drawSeed(client, {
        draw: toFixedDraw(pkg, ["seed", "from"]),
        name,
        seedFrom: "block",
        onProgress: ({ step }) => void (step === "waiting" && chain.test.mine({ blocks: 5, interval: 1 })),
      });
    const newest = await load("draw", list);
    assert.equal(await findLockedPackage(client, newest, { name }), undefined);
    const earlier = name ? "draw@1.2" : "draw@1.1";
    const first = await draw(await load(earlier, list));

    await assert.rejects(draw(newest), { code: "DRAW_FIXED" });
    const locked = (await findLockedPackage(client, newest, { name })) ?? assert.fail();
    assert.equal(programHashOf(locked), findProgram(earlier)?.sha256);
    assert.deepEqual(await draw(locked), first);
  });
}
