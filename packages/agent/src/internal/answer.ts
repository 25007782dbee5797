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
} from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { RelayClient } from "@quorate/wire";
import { hexToBytes } from "viem";
import type { SharedBlocks } from "./shared-blocks.ts";
import type { Answer } from "./vote-guard.ts";

/** Runs packages. Reaches no key, no RPC, no network. */
export type SandboxPort = {
  /** Whether a job with these requirements may be accepted: it has exactly this engine, and the limits can be kept. */
  supports(requirements: Requirements): boolean;
  /** Runs a package under the limits of its manifest. One that it cannot run is a report. */
  run(pkg: Package, options: { readonly signal: AbortSignal }): Promise<RunResult>;
  /** Gets ready for a package that is on its way. */
  expect?(requirements: Requirements): ExpectedRun;
};

/** All that it takes to answer a job, wherever that is done. Plain data. */
export type RunOrder = Pick<JobFacts["request"], "packageHash" | "contentHash" | "requirementsHash"> & {
  readonly jobId: Hex;
  readonly packageKey: Uint8Array;
  /** What was offered for, where the journal has it. */
  readonly requirements?: Requirements | undefined;
  readonly maxPackageBytes: number;
};

/** Other machines that fetch and run packages in place of the agent's own sandbox. */
export type WorkersPort = {
  /** How many jobs with these requirements they run at a time. */
  slots(requirements: Requirements): number;
  /** The answer of one of them. */
  answer(
    order: RunOrder & { readonly requirements: Requirements },
    ports: Pick<RunPorts, "onPhase" | "signal">,
  ): Promise<ComputedAnswer>;
};

/** What fetches and runs a package. */
type RunPorts = {
  readonly relays: Pick<RelayClient, "getBlock">;
  readonly sandbox: Pick<SandboxPort, "run" | "expect">;
  readonly sharedBlocks?: SharedBlocks | undefined;
  /** Waits for a free place in the sandbox; the returned function gives it back. */
  readonly enter: (signal: AbortSignal) => Promise<() => void>;
  readonly onPhase: (phase: AnswerPhase) => void;
  readonly signal: AbortSignal;
};

/** The sandbox, ready for one package. */
export type ExpectedRun = Pick<SandboxPort, "run"> & {
  /** Says that the package doesn't come. After a run it changes nothing. */
  end(): void;
};

/** An answer with what it needs to be delivered and explained. */
export type ComputedAnswer = Answer & {
  /** Output or encoded failure; absent for a report. */
  readonly result?: Uint8Array;
  readonly reportCode?: ReportCode;
  readonly detail?: string;
  readonly usage?: { readonly fuel: number; readonly elapsedMs: number; readonly outputBytes: number };
};

/** What an answer is waiting for; tells which report fits when time runs out. */
export type AnswerPhase = "unwrapping" | "locked" | "fetching" | "queued" | "running";

/** The report that fits a phase at which time ran out. */
export const timeoutReport: Readonly<Record<AnswerPhase, { readonly code: ReportCode; readonly detail: string }>> = {
  unwrapping: { code: ReportCode.HostFailure, detail: "the commit window was nearly over before the work began" },
  locked: { code: ReportCode.PackageMismatch, detail: "the key wrap does not open with this offer's key" },
  fetching: { code: ReportCode.PackageUnavailable, detail: "no relay had all blocks of the package in time" },
  queued: { code: ReportCode.HostFailure, detail: "other jobs kept the sandbox busy until it was too late" },
  running: { code: ReportCode.WallTime, detail: "the program had not ended when the commitment had to leave" },
};

/** Blocks fetched at the same time. */
const PARALLEL_BLOCKS = 4;
const MIN_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 10_000;

/**
 * Gets the answer of a place: unwraps the key, fetches and opens the package, runs it. Whatever prevents a computed
 * answer becomes a report with its code; only an abort makes it throw. Without the key of this place it waits for that:
 * another computer with a copy of this state may have made the offer, and its answer is paid.
 *
 * @param input Job, own place, key, ports.
 * @throws The signal's reason.
 */
export function computeAnswer(
  input: RunPorts &
    Pick<RunOrder, "requirements" | "maxPackageBytes"> & {
      readonly facts: JobFacts;
      readonly place: number;
      readonly domain: MarketDomain;
      /** Private half of the offer's key; undefined when it is lost. */
      readonly privateKey: Hex | undefined;
      readonly workers?: WorkersPort | undefined;
    },
): Promise<ComputedAnswer> {
  const { facts, signal, onPhase, workers, requirements, maxPackageBytes } = input;
  return reporting(signal, async () => {
    onPhase("unwrapping");
    const packageKey = await unwrapKey(input);
    if (packageKey === undefined) {
      onPhase("locked");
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
 * Fetches a package, opens it and runs it on this machine.
 *
 * @throws The signal's reason. All else becomes a report.
 */
export function runOrder(order: RunOrder, ports: RunPorts): Promise<ComputedAnswer> {
  const { signal, onPhase, sandbox } = ports;
  let expected: ExpectedRun | undefined;
  return reporting(signal, async () => {
    if (order.requirements !== undefined) expected = sandbox.expect?.(order.requirements);
    onPhase("fetching");
    const pkg = await fetchPackage(order, ports);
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
  }).finally(() => expected?.end());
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

/**
 * The answer that gives none.
 *
 * @param code Why, for diagnosis.
 * @param detail Why, in words.
 */
export function report(code: ReportCode, detail: string): ComputedAnswer {
  return { outcome: Outcome.Report, resultHash: ZERO_HASH, reportCode: code, detail };
}

/** Ends the way to an answer with a report. */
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

/** @returns Undefined when this offer's key does not open what the requester wrapped for the place. */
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

async function fetchPackage(order: RunOrder, { relays, sharedBlocks, signal }: RunPorts): Promise<Package> {
  const { packageHash, contentHash, packageKey, maxPackageBytes } = order;
  const rootBytes = await fetchBlock(relays, cidOfPackage(packageHash), signal);
  try {
    const root = readPackageRoot(packageHash, rootBytes);
    if (root.totalBytes > maxPackageBytes)
      throw new ReportedError(
        ReportCode.RequirementsExceeded,
        `the package has ${root.totalBytes} bytes, most is ${maxPackageBytes}`,
      );
    const leaves = await fetchAll(relays, root.leaves, signal);
    const pkg = openPackage({ packageHash, contentHash, root: rootBytes, leaves }, packageKey);
    const shared = Object.values(pkg.manifest.shared ?? {}).reduce((sum, { bytes }) => sum + bytes, 0);
    if (root.totalBytes + shared > maxPackageBytes)
      throw new ReportedError(
        ReportCode.RequirementsExceeded,
        `the package has ${root.totalBytes + shared} bytes with its shared files, most is ${maxPackageBytes}`,
      );
    const getBlock = (cid: string): Promise<Uint8Array> => fetchBlock(relays, cid, signal);
    return await completePackage(pkg, (file) =>
      readSharedFile(file, (cid) => sharedBlocks?.(cid, () => getBlock(cid)) ?? getBlock(cid)),
    );
  } catch (error) {
    if (isQuorateError(error, "PACKAGE_MISMATCH") || isQuorateError(error, "PACKAGE_MALFORMED"))
      throw new ReportedError(ReportCode.PackageMismatch, error.message);
    throw error;
  }
}

async function fetchAll(
  relays: RunPorts["relays"],
  cids: readonly string[],
  signal: AbortSignal,
): Promise<Uint8Array[]> {
  const blocks = new Array<Uint8Array>(cids.length);
  const queue = cids.entries();
  const worker = async (): Promise<void> => {
    for (const [index, cid] of queue) blocks[index] = await fetchBlock(relays, cid, signal);
  };
  await Promise.all(Array.from({ length: PARALLEL_BLOCKS }, worker));
  return blocks;
}

/** Tries for as long as there is time: the requester may still be uploading. */
async function fetchBlock(relays: RunPorts["relays"], cid: string, signal: AbortSignal): Promise<Uint8Array> {
  for (let pauseMs = MIN_BACKOFF_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_BACKOFF_MS)) {
    try {
      return await relays.getBlock(cid, { signal });
    } catch {
      signal.throwIfAborted();
      await pause(pauseMs, signal);
    }
  }
}
