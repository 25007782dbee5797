// Whether a version continues the run that a release paid for. Paying for each call would be slow, so a release pays
// once in each way, and what it saved is then given the hashes that it computes for another call.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Package } from "@quorate/core";
import type { Connection } from "@quorate/sdk";
import type { JobClient, RunOptions } from "@quorate/sdk/jobs";
import type { ProgramSource } from "@quorate/sdk/node";
import { importReleased, type Release } from "../../../../scripts/lib/releases.ts";
import { startRelayMarket } from "../../sdk/relay-market.ts";
import { load } from "./observe.ts";
import { loadCode, memoize, orRefusal, type Version } from "./version.ts";

/** A market on which releases have paid. */
export type PaidRuns = {
  /** Lists the ways of repeating a call in which a version doesn't continue the release's run. */
  listMisses(version: Version, release: Release, source: ProgramSource): Promise<readonly string[]>;
  stop(): Promise<void>;
};

type Way = { readonly name: string; readonly isLowLevel: boolean; readonly id?: string };
type Requester = { readonly version: Version; readonly quorate: Connection };
type Records = readonly (readonly [key: string, value: string])[];

/** Internals of the releases, which never change. */
type Hashers = {
  resolveRunTerms(terms: object): { options: object };
  identifyJob(client: JobClient, pkg: Package, ...terms: object[]): Record<"fingerprints" | "keyPrefixes", [string]>;
  hashJobCall(client: JobClient, source: ProgramSource, terms: object): Promise<string>;
};

const WAYS: readonly Way[] = [
  { name: "connect", isLowLevel: false },
  { name: "connect with an id", isLowLevel: false, id: "may" },
  { name: "sdk/jobs", isLowLevel: true },
  { name: "sdk/jobs with an id", isLowLevel: true, id: "may" },
];

const PAID: ProgramSource = { program: "paid.js", files: { "paid.js": "print(1)" } };

export async function startPaidRuns(): Promise<PaidRuns> {
  const { network, chain, stop } = await startRelayMarket();
  const folder = mkdtempSync(join(tmpdir(), "quorate-compare-"));

  /** Opens a release's state folder. */
  const open = memoize(async (version: Version, release: Release): Promise<Requester> => {
    const { connect } = await loadCode(version);
    const options = { network, wallet: chain.account(1), home: join(folder, release), onWarning() {} };
    return { version, quorate: await connect(options) };
  });
  const pay = memoize(async (release: Release) => payInEachWay(release, await open(release, release)));

  return {
    async listMisses(version, release, source) {
      const { hashes, runs } = await pay(release);
      const ownHashes = await listHashes(release, await open(release, release), source);
      const rewrite = (text: string): string =>
        hashes.reduce((result, hash, index) => result.replaceAll(hash, ownHashes[index] as string), text);

      const requester = await open(version, release);
      // Without a package, there's no low-level call to repeat.
      const isRefused = typeof (await orRefusal(await loadCode(version), () => load(version, source))) === "string";

      const misses: string[] = [];
      for (const { way, jobId, records } of runs.filter(({ way }) => !(isRefused && way.isLowLevel))) {
        await replaceRuns(requester, JSON.parse(rewrite(JSON.stringify(records))));
        const found = await runUntil(["resumed", "requested"], requester, way, source);
        if (found !== jobId) misses.push(way.name);
      }
      return misses;
    },

    async stop() {
      await stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function payInEachWay(release: Release, requester: Requester) {
  const { runStore } = requester.quorate.client;
  const runs: { way: Way; jobId: string; records: Records }[] = [];

  for (const way of WAYS) {
    await replaceRuns(requester, []);
    const jobId = await runUntil(["opened"], requester, way, PAID);
    assert.match(jobId, /^0x/);

    const keys = await runStore.keys("");
    const records = await Promise.all(keys.map(async (key) => [key, (await runStore.get(key)) as string] as const));
    runs.push({ way, jobId, records });
  }

  const hashes = await listHashes(release, requester, PAID);
  for (const hash of hashes) assert.ok(JSON.stringify(runs[0]).includes(hash), `${release} saves ${hash}`);
  return { hashes, runs };
}

/** Everything in a release's saved run that depends on the call. */
async function listHashes(release: Release, { quorate }: Requester, source: ProgramSource): Promise<readonly string[]> {
  const getInternals = (path: string): Promise<Hashers> => importReleased(release, `packages/sdk/src/${path}.ts`);
  const { resolveRunTerms } = await getInternals("jobs/pricing/prices");
  const { identifyJob } = await getInternals("jobs/engine/identity");

  const options = getTerms(quorate);
  const pkg = await load(release, source);
  const { fingerprints, keyPrefixes } = identifyJob(quorate.client, pkg, resolveRunTerms({ options }).options, {});
  if (release === "0.3.0" || release === "0.4.0") return [fingerprints[0], keyPrefixes[0]];

  const { hashJobCall } = await getInternals("connect/call-hash");
  return [fingerprints[0], keyPrefixes[0], await hashJobCall(quorate.client, source, options)];
}

function getTerms({ token }: Connection) {
  return { token: token?.address ?? assert.fail("no token"), priceCeiling: 1_000_000n, spares: 0 };
}

async function replaceRuns({ quorate }: Requester, records: Records): Promise<void> {
  const { runStore } = quorate.client;
  for (const key of await runStore.keys("")) await runStore.delete(key);
  for (const [key, value] of records) await runStore.put(key, value);
}

/** Aborts a call at the first of some events, and returns that event's job, or the refusal. */
async function runUntil(
  events: readonly string[],
  { version, quorate }: Requester,
  { id, isLowLevel }: Way,
  source: ProgramSource,
): Promise<string> {
  const code = await loadCode(version);
  const stop = new AbortController();
  let jobId: string | undefined;

  const options: RunOptions = {
    signal: stop.signal,
    onEvent(event) {
      if (!events.includes(event.type) || !("jobId" in event)) return;
      jobId ??= event.jobId;
      stop.abort();
    },
  };
  const call = async (): Promise<unknown> => {
    if (!isLowLevel) return quorate.runJob({ ...source, id, maxPrice: "1", spares: 0 }, options);
    const parameters = { id, package: await load(version, source), options: getTerms(quorate) };
    return code.runJob(quorate.client, parameters, options);
  };

  const ending = await orRefusal(code, call).catch((error) => {
    if (!stop.signal.aborted) throw error;
  });
  return jobId ?? String(ending);
}
