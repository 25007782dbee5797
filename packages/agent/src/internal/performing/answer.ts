import {
  cidOfPackage,
  completePackage,
  deriveResultKey,
  encodeFailure,
  type Hex,
  hashRequirements,
  isQuorateError,
  type JobFacts,
  type MarketDomain,
  Outcome,
  openPackage,
  openSealed,
  type Package,
  pause,
  ReportCode,
  type Requirements,
  readPackageRoot,
  readSharedFile,
  requirementsOf,
  resultHashOf,
  sealAad,
  untilAborted,
  ZERO_HASH,
} from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { RelayClient } from "@quorate/wire";
import { hexToBytes } from "viem";
import type { SharedBlocks } from "./shared-blocks.ts";
import type { Answer } from "./vote-guard.ts";

/** Runs packages, without access to keys, RPC endpoints or the network. */
export type SandboxPort = {
  /** Whether it has exactly the required engine and can meet the limits. */
  supports(requirements: Requirements): boolean;
  /** Runs a package within its manifest's limits. Returns a report if it can't. */
  run(pkg: Package, options: { readonly signal: AbortSignal }): Promise<RunResult>;
  /** Warms up for a package that is still downloading. */
  expect?(requirements: Requirements): ExpectedRun;
};

/** Everything needed to compute a job's answer on any machine. Serializable. */
export type RunOrder = Pick<JobFacts["request"], "packageHash" | "contentHash" | "requirementsHash"> & {
  readonly jobId: Hex;
  readonly packageKey: Uint8Array;
  /** The requirements that were offered for, if the journal has them. */
  readonly requirements?: Requirements | undefined;
  readonly maxPackageBytes: number;
};

/** Remote workers that fetch and run packages instead of the local sandbox. */
export type WorkersPort = {
  /** How many jobs with these requirements the workers can run at once. */
  slots(requirements: Requirements): number;
  /** Computes the answer on a worker. */
  answer(
    order: RunOrder & { readonly requirements: Requirements },
    ports: Pick<RunPorts, "onPhase" | "signal"> & Partial<Pick<RunPorts, "enter" | "onMissing">>,
  ): Promise<ComputedAnswer>;
};

/** Dependencies for fetching and running a package. */
type RunPorts = {
  readonly relays: Pick<RelayClient, "getBlock">;
  readonly sandbox: Pick<SandboxPort, "run" | "expect">;
  readonly sharedBlocks?: SharedBlocks | undefined;
  /** Waits for a free sandbox slot. The returned function releases it. */
  readonly enter: (signal: AbortSignal) => Promise<() => void>;
  readonly onPhase: (phase: AnswerPhase) => void;
  /** Called when a block can't be fetched. That lasts until the next `onPhase`. */
  readonly onMissing?: (() => void) | undefined;
  readonly signal: AbortSignal;
};

/** A sandbox warmed up for one package. */
export type ExpectedRun = Pick<SandboxPort, "run"> & {
  /** Releases the sandbox if the package never arrives. Does nothing after a run. */
  end(): void;
};

/** An answer, with the data needed to deliver and explain it. */
export type ComputedAnswer = Answer & {
  /** Output or encoded failure; absent for a report. */
  readonly result?: Uint8Array;
  readonly reportCode?: ReportCode;
  readonly detail?: string;
  readonly usage?: { readonly fuel: number; readonly elapsedMs: number; readonly outputBytes: number };
};

/** The step that an answer is at. It determines the report code on a timeout. */
export type AnswerPhase = "unwrapping" | "locked" | "fetching" | "queued" | "running";

/** An answer's phase, or that its download is stuck. */
export type AnswerProgress = AnswerPhase | "missing";

/** The report for a timeout in this phase. */
export const timeoutReport: Readonly<Record<AnswerPhase, { readonly code: ReportCode; readonly detail: string }>> = {
  unwrapping: { code: ReportCode.HostFailure, detail: "the commit window was nearly over before the work began" },
  locked: { code: ReportCode.PackageMismatch, detail: "the key wrap does not open with this offer's key" },
  fetching: { code: ReportCode.PackageUnavailable, detail: "no relay had all blocks of the package in time" },
  queued: { code: ReportCode.HostFailure, detail: "other jobs kept the sandbox busy until it was too late" },
  running: { code: ReportCode.WallTime, detail: "the program was still running when the commitment was due" },
};

/** Number of blocks fetched concurrently. */
const PARALLEL_BLOCKS = 4;
const MIN_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 10_000;
/** Requesters upload before they pay, so a block that every relay denies for this long is withheld or lost. */
export const MAX_MISSING_MS: number = 300_000;

/**
 * Computes this provider's answer: unwraps the key, then fetches, decrypts and runs the package. Every failure becomes
 * a report, and only an abort throws. If the key wrap doesn't open and may be for another offer, it waits for the
 * abort: another machine with a copy of this state may have made that offer, and its answer would be paid.
 *
 * @throws The signal's reason.
 */
export function computeAnswer(
  input: RunPorts &
    Pick<RunOrder, "requirements" | "maxPackageBytes"> & {
      readonly facts: JobFacts;
      readonly place: number;
      readonly domain: MarketDomain;
      /** The offer's private key, or undefined if it's lost. */
      readonly privateKey: Hex | undefined;
      /** Whether the job is known to have been opened with that offer. */
      readonly isOwnOffer?: (() => Promise<boolean>) | undefined;
      readonly workers?: WorkersPort | undefined;
    },
): Promise<ComputedAnswer> {
  const { facts, signal, onPhase, workers, requirements, maxPackageBytes } = input;
  return reporting(signal, async () => {
    onPhase("unwrapping");
    const packageKey = await unwrapKey(input);
    if (packageKey === undefined) {
      onPhase("locked");
      if (await input.isOwnOffer?.())
        return report(ReportCode.PackageMismatch, "the requester took this offer, but its key wrap does not open");

      await untilAborted(signal);
      throw signal.reason;
    }
    const { packageHash, contentHash, requirementsHash } = facts.request;
    const order = { jobId: facts.jobId, packageHash, contentHash, requirementsHash, packageKey, maxPackageBytes };
    return workers === undefined || requirements === undefined
      ? runOrder({ ...order, requirements }, input)
      : workers.answer({ ...order, requirements }, input);
  });
}

/**
 * Fetches, decrypts and runs a package on this machine.
 *
 * @throws The signal's reason. Every other failure becomes a report.
 */
export function runOrder(order: RunOrder, ports: RunPorts): Promise<ComputedAnswer> {
  const { signal, onPhase, sandbox } = ports;
  const ended = new AbortController();
  let expected: ExpectedRun | undefined;
  return reporting(signal, async () => {
    if (order.requirements !== undefined) expected = sandbox.expect?.(order.requirements);
    onPhase("fetching");
    const pkg = await fetchPackage(order, { ...ports, signal: AbortSignal.any([signal, ended.signal]) });
    signal.throwIfAborted();
    if (hashRequirements(requirementsOf(pkg.manifest)) !== order.requirementsHash)
      throw new ReportedError(
        ReportCode.RequirementsExceeded,
        "the package's manifest is not the one that was offered for",
      );
    onPhase("queued");
    const leave = await ports.enter(signal);
    try {
      onPhase("running");
      return toAnswer(await (expected ?? sandbox).run(pkg, { signal }), order.packageKey, order.jobId);
    } finally {
      leave();
    }
  }).finally(() => {
    ended.abort();
    expected?.end();
  });
}

async function reporting(signal: AbortSignal, work: () => Promise<ComputedAnswer>): Promise<ComputedAnswer> {
  try {
    return await work();
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ReportedError) return error.answer;
    return report(ReportCode.HostFailure, error instanceof Error ? error.message : String(error));
  }
}

/** Creates a report, which is the vote for "I couldn't compute this". */
export function report(code: ReportCode, detail: string): ComputedAnswer {
  return { outcome: Outcome.Report, resultHash: ZERO_HASH, reportCode: code, detail };
}

/** Thrown to end the computation with a report. */
class ReportedError extends Error {
  readonly answer: ComputedAnswer;

  constructor(code: ReportCode, detail: string) {
    super(detail);
    this.answer = report(code, detail);
  }
}

function toAnswer(result: RunResult, packageKey: Uint8Array, jobId: Hex): ComputedAnswer {
  if (result.kind === "report") return { ...report(result.code, result.detail), usage: toUsage(result) };
  const bytes =
    result.kind === "ok" ? result.output : encodeFailure({ cause: result.cause, exitCode: result.exitCode });
  return {
    outcome: result.kind === "ok" ? Outcome.Ok : Outcome.Failed,
    resultHash: resultHashOf(deriveResultKey(packageKey, jobId), bytes),
    result: bytes,
    usage: toUsage(result),
  };
}

function toUsage({ usage }: RunResult): NonNullable<ComputedAnswer["usage"]> {
  return { fuel: usage.fuel, elapsedMs: Math.round(usage.elapsedMs), outputBytes: usage.outputBytes };
}

/** Returns undefined if this offer's key can't unwrap the package key. */
async function unwrapKey(input: {
  readonly facts: JobFacts;
  readonly place: number;
  readonly domain: MarketDomain;
  readonly privateKey: Hex | undefined;
}): Promise<Uint8Array | undefined> {
  const { facts, place, domain, privateKey } = input;
  if (privateKey === undefined) return undefined;
  const provider = facts.terms.places[place]?.provider;
  const sealed = facts.keyWraps[place];
  if (provider === undefined || sealed === undefined)
    throw new ReportedError(ReportCode.PackageMismatch, "the job was opened without a key for this place");
  try {
    const aad = sealAad({ jobId: facts.jobId, provider, chainId: domain.chainId, market: domain.market });
    const key = await openSealed({ privateKey, purpose: "key-wrap", aad, sealed: hexToBytes(sealed) });
    if (key.length !== 32)
      throw new ReportedError(ReportCode.PackageMismatch, `the wrapped key has ${key.length} bytes, not 32`);
    return key;
  } catch (error) {
    if (error instanceof ReportedError) throw error;
    return undefined;
  }
}

async function fetchPackage(order: RunOrder, ports: RunPorts): Promise<Package> {
  const { sharedBlocks } = ports;
  const { packageHash, contentHash, packageKey, maxPackageBytes } = order;
  const rootBytes = await fetchBlock(ports, cidOfPackage(packageHash));
  try {
    const root = readPackageRoot(packageHash, rootBytes);
    if (root.totalBytes > maxPackageBytes)
      throw new ReportedError(
        ReportCode.RequirementsExceeded,
        `the package has ${root.totalBytes} bytes, and the limit is ${maxPackageBytes}`,
      );
    const leaves = await fetchAll(ports, root.leaves);
    const pkg = openPackage({ packageHash, contentHash, root: rootBytes, leaves }, packageKey);
    const shared = Object.values(pkg.manifest.shared ?? {}).reduce((sum, { bytes }) => sum + bytes, 0);
    if (root.totalBytes + shared > maxPackageBytes)
      throw new ReportedError(
        ReportCode.RequirementsExceeded,
        `the package has ${root.totalBytes + shared} bytes with its shared files, and the limit is ${maxPackageBytes}`,
      );
    const getBlock = (cid: string): Promise<Uint8Array> => fetchBlock(ports, cid);
    return await completePackage(pkg, (file) =>
      readSharedFile(file, (cid) => sharedBlocks?.(cid, () => getBlock(cid)) ?? getBlock(cid)),
    );
  } catch (error) {
    if (isQuorateError(error, "PACKAGE_MISMATCH") || isQuorateError(error, "PACKAGE_MALFORMED"))
      throw new ReportedError(ReportCode.PackageMismatch, error.message);
    throw error;
  }
}

async function fetchAll(ports: RunPorts, cids: readonly string[]): Promise<Uint8Array[]> {
  const blocks = new Array<Uint8Array>(cids.length);
  const queue = cids.entries();
  const worker = async (): Promise<void> => {
    for (const [index, cid] of queue) blocks[index] = await fetchBlock(ports, cid);
  };
  await Promise.all(Array.from({ length: PARALLEL_BLOCKS }, worker));
  return blocks;
}

/** Retries until aborted, or until the block is known to be gone. A relay that doesn't answer may still have it. */
async function fetchBlock({ relays, onMissing, onPhase, signal }: RunPorts, cid: string): Promise<Uint8Array> {
  let deniedMs = 0;
  for (let pauseMs = MIN_BACKOFF_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_BACKOFF_MS)) {
    try {
      const block = await relays.getBlock(cid, { signal });
      if (pauseMs > MIN_BACKOFF_MS) onPhase("fetching");
      return block;
    } catch (error) {
      signal.throwIfAborted();
      deniedMs = isQuorateError(error, "BLOCK_NOT_FOUND") ? deniedMs + pauseMs : 0;
      if (deniedMs > MAX_MISSING_MS)
        throw new ReportedError(ReportCode.PackageUnavailable, `no relay has block ${cid}`);

      onMissing?.();
      await pause(pauseMs, signal);
    }
  }
}
