import assert from "node:assert/strict";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import {
  contentHashOf,
  createSemaphore,
  derivePackageKeys,
  deriveResultKey,
  encodeFailure,
  encodePackage,
  encryptPackage,
  FailureCause,
  generateEncryptionKeyPair,
  generatePackageKey,
  hashRequirements,
  hex,
  type JobFacts,
  jobIdOf,
  Outcome,
  type Package,
  ReportCode,
  requirementsOf,
  resultHashOf,
  sealAad,
  sealTo,
  shareFile,
  utf8,
  ZERO_HASH,
} from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { buildPackage, buildPlaces, buildRequest, testDomain, until } from "@quorate/testkit";
import { FakeRelays } from "../../testing/ports.ts";
import { type AnswerPhase, type ComputedAnswer, computeAnswer, type SandboxPort, timeoutReport } from "./answer.ts";
import { createBlockCache, type SharedBlocks } from "./shared-blocks.ts";

const usage = { fuel: 10, memoryBytes: 1, outputBytes: 2, elapsedMs: 3 };
const okRun: RunResult = { kind: "ok", output: utf8("42"), usage, diagnostics: "" };

/** Creates a job that is open for one provider, with its package on the relays. */
async function prepare(changes: {
  wrapped?: Uint8Array;
  contentKeyFrom?: Uint8Array;
  requirementsHash?: `0x${string}`;
  pkg?: Package;
  run?: (pkg: Package) => Promise<RunResult>;
  expect?: NonNullable<SandboxPort["expect"]>;
  sharedBlocks?: SharedBlocks;
  maxPackageBytes?: number;
  withoutBlocks?: boolean;
  isOwnOffer?: () => Promise<boolean>;
}) {
  const relays = new FakeRelays();
  const { pkg = buildPackage() } = changes;
  const packageKey = generatePackageKey();
  const plaintext = encodePackage(pkg);
  const { root, blocks } = encryptPackage(plaintext, packageKey);
  const upload = (): void => {
    for (const { cid, bytes } of blocks) relays.blocks.set(cid, bytes);
  };
  if (changes.withoutBlocks !== true) upload();
  const { contentKey } = derivePackageKeys(changes.contentKeyFrom ?? packageKey);
  const request = buildRequest({
    packageHash: root,
    contentHash: contentHashOf(contentKey, plaintext),
    requirementsHash: changes.requirementsHash ?? hashRequirements(requirementsOf(pkg.manifest)),
  });
  const jobId = jobIdOf(request, testDomain);
  const places = buildPlaces(3);
  const { publicKey, privateKey } = generateEncryptionKeyPair();
  const aad = sealAad({ jobId, provider: places[0]?.provider as `0x${string}`, ...testDomain });
  const wrap = await sealTo({
    recipient: publicKey,
    purpose: "key-wrap",
    aad,
    plaintext: changes.wrapped ?? packageKey,
  });
  const facts = { jobId, request, terms: { places }, keyWraps: [hex(wrap)] } as unknown as JobFacts;
  const compute = (signal: AbortSignal = new AbortController().signal): Promise<ComputedAnswer> =>
    computeAnswer({
      facts,
      place: 0,
      domain: testDomain,
      privateKey,
      isOwnOffer: changes.isOwnOffer,
      relays: relays.client(),
      sandbox: {
        run: changes.run ?? (async () => okRun),
        ...(changes.expect === undefined ? {} : { expect: changes.expect }),
      },
      requirements: requirementsOf(pkg.manifest),
      maxPackageBytes: changes.maxPackageBytes ?? 10 ** 9,
      sharedBlocks: changes.sharedBlocks,
      enter: (inner) => semaphore.enter(inner),
      onPhase: (phase) => phases.push(phase),
      signal,
    });
  const semaphore = createSemaphore(1);
  const phases: AnswerPhase[] = [];
  return { phases, compute, packageKey, jobId, relays, upload, semaphore, places, facts };
}

const getReport = ({ outcome, resultHash, reportCode }: ComputedAnswer) => {
  assert.equal(outcome, Outcome.Report);
  assert.equal(resultHash, ZERO_HASH);
  return reportCode;
};

describe("computeAnswer", () => {
  it("hashes the output with the job's result key", async () => {
    const { compute, packageKey, jobId } = await prepare({});
    const answer = await compute();
    assert.equal(answer.outcome, Outcome.Ok);
    assert.equal(answer.resultHash, resultHashOf(deriveResultKey(packageKey, jobId), utf8("42")));
    assert.deepEqual(answer.result, utf8("42"));
  });

  it("hashes the failure code of a failed program", async () => {
    const failure = { cause: FailureCause.NonZeroExit, exitCode: 3 };
    const { compute, packageKey, jobId } = await prepare({
      run: async () => ({ kind: "failed", ...failure, usage, diagnostics: "" }),
    });
    const answer = await compute();
    assert.equal(answer.outcome, Outcome.Failed);
    assert.equal(answer.resultHash, resultHashOf(deriveResultKey(packageKey, jobId), encodeFailure(failure)));
  });

  it("reports a wrong or malformed package key", async () => {
    for (const wrapped of [generatePackageKey(), new Uint8Array(5)])
      assert.equal(getReport(await (await prepare({ wrapped })).compute()), ReportCode.PackageMismatch);
  });

  it("leaves a key wrapped for another offer to that offer's agent while there is time", async () => {
    const { compute, facts, phases } = await prepare({});
    (facts as { keyWraps: unknown }).keyWraps = ["0x00"];
    const stop = new AbortController();
    const answer = compute(stop.signal);
    await until(() => phases.includes("locked"));
    stop.abort(new Error("time is up"));
    await assert.rejects(answer, /time is up/);
    assert.deepEqual(phases, ["unwrapping", "locked"]);
    assert.equal(timeoutReport.locked.code, ReportCode.PackageMismatch);
  });

  it("reports at once a key wrap that doesn't open although the job took this offer", async () => {
    const { compute, facts } = await prepare({ isOwnOffer: async () => true });
    (facts as { keyWraps: unknown }).keyWraps = ["0x00"];
    assert.equal(getReport(await compute()), ReportCode.PackageMismatch);
  });

  it("waits out an outage of the relays, but reports a package that they deny for five minutes", async (t) => {
    const { compute, relays } = await prepare({ withoutBlocks: true });
    const outage = t.mock.method(relays.blocks, "get", () => assert.fail("the relays are down"));
    t.mock.timers.enable({ apis: ["setTimeout"] });
    const passMinutes = async (minutes: number): Promise<void> => {
      for (let tick = 0; tick < 6 * minutes; tick++) {
        t.mock.timers.tick(10_000);
        await setImmediate();
      }
    };
    const reports: unknown[] = [];
    void compute().then((answer) => reports.push(getReport(answer)));
    while (relays.asked.length === 0) await setImmediate();

    await passMinutes(20);
    outage.mock.restore();
    await passMinutes(4);
    assert.equal(reports.length, 0);

    await passMinutes(2);
    assert.deepEqual(reports, [ReportCode.PackageUnavailable]);
  });

  it("reports a package whose content doesn't match the request", async () => {
    const { compute } = await prepare({ contentKeyFrom: generatePackageKey() });
    assert.equal(getReport(await compute()), ReportCode.PackageMismatch);
  });

  it("reports a manifest that exceeds the offered requirements", async () => {
    const { compute } = await prepare({ requirementsHash: ZERO_HASH });
    assert.equal(getReport(await compute()), ReportCode.RequirementsExceeded);
  });

  it("reports an oversized package", async () => {
    assert.equal(getReport(await (await prepare({ maxPackageBytes: 10 })).compute()), ReportCode.RequirementsExceeded);
  });

  it("passes shared files to the program, fetches them once, and counts them toward the package size", async () => {
    const library = utf8("a library");
    const { shared, blocks } = shareFile(library);
    const pkg = buildPackage({ shared: { "library.js": shared } });
    const folder = await mkdtemp(join(tmpdir(), "quorate-blocks-"));
    const asked: string[] = [];
    for (const _ of [1, 2]) {
      const seen: Package[] = [];
      const run = async (given: Package) => {
        seen.push(given);
        return okRun;
      };
      const { compute, relays } = await prepare({ pkg, run, sharedBlocks: createBlockCache(folder) });
      for (const { cid, bytes } of blocks) relays.blocks.set(cid, bytes);
      assert.equal((await compute()).outcome, Outcome.Ok);
      assert.deepEqual(new Uint8Array(seen[0]?.files.get("library.js") ?? []), library);
      asked.push(...relays.asked.filter((cid) => cid === shared.cid));
    }
    assert.deepEqual(asked, [shared.cid]);
    const tooLarge = buildPackage({ shared: { "library.js": { ...shared, bytes: 10 ** 8 } } });
    const { compute } = await prepare({ pkg: tooLarge, maxPackageBytes: 10 ** 7 });
    assert.equal(getReport(await compute()), ReportCode.RequirementsExceeded);
  });

  it("turns a sandbox crash or report into a report with its code, never a failure", async () => {
    const broken = await prepare({ run: () => Promise.reject(new Error("disk full")) });
    assert.equal(getReport(await broken.compute()), ReportCode.HostFailure);
    const slow = await prepare({
      run: async () => ({ kind: "report", code: ReportCode.WallTime, detail: "too slow", usage }),
    });
    assert.equal(getReport(await slow.compute()), ReportCode.WallTime);
    assert.equal(broken.semaphore.load(), 0);
  });

  it("warms up the sandbox during the download, and releases it if the package never arrives", async () => {
    const seen: string[] = [];
    const expect: SandboxPort["expect"] = ({ engine }) => {
      seen.push(`expect ${engine.name}`);
      const run = async (): Promise<RunResult> => {
        seen.push("run");
        return okRun;
      };
      return { run, end: () => seen.push("end") };
    };
    const run = (): never => assert.fail("this one isn't ready");
    assert.equal((await (await prepare({ expect, run })).compute()).outcome, Outcome.Ok);
    assert.equal(
      getReport(await (await prepare({ expect, maxPackageBytes: 10 })).compute()),
      ReportCode.RequirementsExceeded,
    );
    assert.deepEqual(seen, ["expect quickjs", "run", "end", "expect quickjs", "end"]);
  });

  it("waits for a package that is still being uploaded", async () => {
    const { compute, relays, upload } = await prepare({ withoutBlocks: true });
    const answer = compute();
    await until(() => relays.asked.length > 0);
    upload();
    assert.equal((await answer).outcome, Outcome.Ok);
  });

  it("rejects with the signal's reason when aborted, without voting", async () => {
    const stop = new AbortController();
    const { compute } = await prepare({ withoutBlocks: true });
    const answer = compute(stop.signal);
    stop.abort(new Error("time is up"));
    await assert.rejects(answer, /time is up/);
  });
});
