// A ceremony's published files in the state folder. The network file pins the transcript and the proving keys, and the
// transcript pins the rest, so any server may supply them. That doesn't make them safe: a prover verifies its keys.
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { FatalError, isQuorateError, RetryableError } from "@quorate/core";
import { download } from "@quorate/sdk/internal/node";
import { startProgressTimer } from "@quorate/wire/internal";
import { blake2b, PUBLIC_PHASE1 } from "../ceremony/phase1.ts";
import { listContributors, parseTranscript, sha256, TRANSCRIPT } from "../ceremony/transcript.ts";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { loadQueries } from "../query/queries.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { Network } from "../state/config.ts";

type KeyContext = Pick<Context, "home" | "network">;

const CIRCUITS = ["sealed-answer", "scorecard"] as const;
/** The transcript comes last, and marks a folder as complete. */
const FILES = [...CIRCUITS.flatMap((name) => [`${name}.zkey`, `${name}.json`, `${name}.verifier.json`]), TRANSCRIPT];
const PHASE1 = "phase1.ptau";
const MAX_BYTES = { key: 80 * 2 ** 20, json: 2 ** 20 };
/** A server has to average 256 kbit/s over each period. */
const MIN_BYTES_PER_MS = 32;
const PROGRESS_PERIOD_MS = 20_000;

/** The folder with the files of the network's ceremony, if this home has them. */
export function findKeyFolder(context: KeyContext): string | undefined {
  const hash = getTranscriptHash(context.network().network);
  const folder = hash && getFolder(context.home, hash);
  return folder && existsSync(join(folder, TRANSCRIPT)) ? folder : undefined;
}

/** The paths of the network's proving keys and transcript that this home has, by file name. */
export async function listKeyFiles(context: KeyContext): Promise<ReadonlyMap<string, string>> {
  const folder = findKeyFolder(context);
  if (folder !== undefined) {
    const paths = [...FILES, PHASE1].map((name) => [name, join(folder, name)] as const);
    return new Map(paths.filter(([, path]) => existsSync(path)));
  }

  const codeHash = context.network().network.verifiers?.["sealed-answer"]?.at(-1);
  if (codeHash === undefined) return new Map();
  const { proofs } = await loadQueries();
  if (codeHash !== proofs.developmentVerifiers["sealed-answer"][0]) return new Map();

  const { circuitArtifacts } = await import("@quorate/proofs/internal/node");
  return new Map(Object.values(await circuitArtifacts()).map(({ zkey }) => [basename(zkey), zkey]));
}

/** Copies a ceremony's published files into the home, if the folder has all of them. */
export async function keepKeyFiles(home: string, folder: string): Promise<void> {
  if (!FILES.every((name) => existsSync(join(folder, name)))) return;

  const files = new Map(FILES.map((name) => [name, readFileSync(join(folder, name))]));
  const phase1 = join(folder, "..", PHASE1);
  if (existsSync(phase1)) files.set(PHASE1, readFileSync(phase1));
  await store(home, files);
}

/**
 * Downloads the files of the network's ceremony from `<server>/keys/`, unless the home has them or there's no ceremony.
 *
 * @throws RetryableError `FILE_UNREACHABLE`; FatalError `USAGE_CEREMONY` if the network file misquotes its transcript.
 */
export async function fetchKeyFiles(
  context: KeyContext & Pick<Context, "signal">,
  servers: readonly string[],
): Promise<void> {
  const { network } = context.network();
  const transcriptHash = getTranscriptHash(network);
  if (transcriptHash === undefined || findKeyFolder(context) !== undefined) return;

  const transcript = await fetchPinned(toUrls(servers, TRANSCRIPT), TRANSCRIPT, transcriptHash, context.signal);
  const records = parseTranscript(await new Response(Buffer.from(transcript)).json().catch(() => undefined));
  const files = new Map([[TRANSCRIPT, transcript]]);

  for (const circuit of CIRCUITS) {
    const key = getCurrentKey(network, circuit);
    const record = records?.[circuit];
    if (!record || JSON.stringify(listContributors(record.contributions)) !== JSON.stringify(key?.contributors)) {
      throw new FatalError(
        "USAGE_CEREMONY",
        "The network file and its ceremony's transcript name different contributors. Don't rely on its keys.",
      );
    }

    for (const name of FILES.filter((file) => file.startsWith(circuit))) {
      const hash = name.endsWith(".zkey") ? key?.provingKeySha256 : record[`${name} SHA-256`];
      files.set(name, await fetchPinned(toUrls(servers, name), name, hash, context.signal));
    }
  }
  await store(context.home, files);
}

/**
 * Finds the phase 1 file that the transcript in a folder names: in the home, on the servers, or at its publisher.
 *
 * @returns Its path, or undefined if nobody has it.
 */
export async function fetchPhase1(
  { home, output, signal }: Pick<Context, "home" | "output" | "signal">,
  folder: string,
  servers: readonly string[],
): Promise<string | undefined> {
  const transcript = join(folder, TRANSCRIPT);
  if (!existsSync(transcript)) return undefined;
  const path = join(getFolder(home, sha256(readFileSync(transcript))), PHASE1);
  if (existsSync(path)) return path;

  const { phase1Blake2b } = Object(readJsonFile(transcript, "transcript")) as Record<string, unknown>;
  if (typeof phase1Blake2b !== "string") return undefined;

  const urls = [...toUrls(servers, PHASE1), ...((await hasPublicPhase1(folder)) ? [PUBLIC_PHASE1.url] : [])];
  try {
    safeWriteFile(path, await fetchPinned(urls, PHASE1, phase1Blake2b, signal));
    return path;
  } catch (error) {
    if (!isQuorateError(error, "FILE_UNREACHABLE")) throw error;
    output.warn(error.message);
    return undefined;
  }
}

async function hasPublicPhase1(folder: string): Promise<boolean> {
  const { isOnPublicPhase1, parseVerificationKey } = await import("@quorate/receipt-check/internal/questions");
  return isOnPublicPhase1(parseVerificationKey(readJsonFile(join(folder, "sealed-answer.json"), "verification key")));
}

function toUrls(servers: readonly string[], name: string): readonly string[] {
  return servers.map((server) => `${server.replace(/\/$/, "")}/keys/${name}`);
}

async function fetchPinned(
  urls: readonly string[],
  name: string,
  hash: unknown,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const maxBytes = name.endsWith(".json") ? MAX_BYTES.json : MAX_BYTES.key;
  const getHash = name === PHASE1 ? blake2b : sha256;
  const problems = [`No server has the ceremony's ${name}.`];

  for (const url of urls) {
    try {
      const bytes = await downloadSteadily(url, maxBytes, signal);
      if (bytes !== undefined && getHash(bytes) === hash) return bytes;
      if (bytes !== undefined) problems.push(`${url} has the wrong hash.`);
    } catch (error) {
      signal.throwIfAborted();
      if (!isQuorateError(error)) throw error;
      problems.push(error.message);
    }
  }
  throw new RetryableError("FILE_UNREACHABLE", `${problems.join(" ")} Try again, or use another member's server.`);
}

async function downloadSteadily(url: string, maxBytes: number, signal: AbortSignal): Promise<Uint8Array | undefined> {
  const stalled = new AbortController();
  const onStall = (): void => stalled.abort(new RetryableError("FILE_UNREACHABLE", `${url} is too slow.`));
  const progress = startProgressTimer(PROGRESS_PERIOD_MS, () => MIN_BYTES_PER_MS, onStall);

  try {
    return await download(url, maxBytes, AbortSignal.any([signal, stalled.signal]), "error", progress.count);
  } finally {
    progress.stop();
  }
}

async function store(home: string, files: ReadonlyMap<string, Uint8Array>): Promise<void> {
  const folder = getFolder(home, sha256(files.get(TRANSCRIPT) as Uint8Array));

  // Witness calculators are code that sees people's records, so they always come from this package.
  const { circuitArtifacts } = await import("@quorate/proofs/internal/node");
  for (const { wasm } of Object.values(await circuitArtifacts()))
    safeWriteFile(join(folder, basename(wasm)), readFileSync(wasm));

  for (const name of [PHASE1, ...FILES].filter((each) => files.has(each)))
    safeWriteFile(join(folder, name), files.get(name) as Uint8Array);
}

function getFolder(home: string, transcriptHash: string): string {
  return join(home, "ceremonies", transcriptHash);
}

/** The key of a circuit's newest verifier, which is listed last. */
function getCurrentKey(network: Network, circuit: string): Readonly<Record<string, unknown>> | undefined {
  return network.verificationKeys?.[network.verifiers?.[circuit]?.at(-1) ?? ""];
}

function getTranscriptHash(network: Network): string | undefined {
  const hash = getCurrentKey(network, "sealed-answer")?.transcriptSha256;
  return typeof hash === "string" && /^[\da-f]{64}$/.test(hash) ? hash : undefined;
}
