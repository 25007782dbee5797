import { jobMarketAbi } from "@quorate/abi";
import { askNodes } from "@quorate/chain";
import {
  equalBytes,
  FatalError,
  isQuorateError,
  jobIdOf,
  type MarketDomain,
  Outcome,
  openContent,
  openParts,
  type Package,
  type PlaceRole,
  RetryableError,
  resultHashOf,
  untilAborted,
  Verdict,
  verifyBlock,
} from "@quorate/core";
import {
  type Address,
  createPublicClient,
  fallback,
  type Hex,
  hexToBytes,
  http,
  isAddress,
  type PublicClient,
} from "viem";
import { checkDraw, drawnByBlock } from "../draws/checkDraw.ts";
import { fixedDrawOf } from "../draws/fixedDrawOf.ts";
import { jobLogIn } from "../requester/jobLogs.ts";
import { type PackageRunner, previewPackage } from "../requester/previewPackage.ts";
import { type Certificate, type CertificateShows, parseCertificate } from "./certificate.ts";

/** Options of {@link checkCertificate}. */
export type CheckCertificateOptions = {
  /** The market that you trust: anybody can deploy one that says what they like. */
  readonly accepts: MarketDomain;
  /** JSON-RPC endpoints of its chain, preferred first; with two or more, two have to say the same. Without one the chain is not asked. */
  readonly rpc?: readonly string[] | undefined;
  /** Reads the chain, in place of `rpc`. */
  readonly client?: PublicClient | undefined;
  /** Runs program and data again here, where they are shown. Default false; another runner, for example one in a process of its own. */
  readonly again?: boolean | PackageRunner | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** A part of a check: `here` needs no chain, `chain` reads it, `draw` does so for the number of a draw, `again` runs the program. */
export type CertificateStep = {
  readonly id: "here" | "chain" | "draw" | "again";
  /** `unknown`: the chain did not answer, or this machine can't run it. `skipped`: not looked at. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** What it means, in plain words. */
  readonly words: string;
};

/** Somebody who took part in a job. */
export type CertificateProvider = { readonly provider: Address; readonly role: PlaceRole; readonly verdict: Verdict };

/**
 * What a check found. `accepted`: the market settled this result; `unanchored`: good as far as it can be told without a chain;
 * `unknown`: the chain did not answer; `refused`.
 */
export type CheckedCertificate = {
  readonly verdict: "accepted" | "unanchored" | "unknown" | "refused";
  /** The one sentence to show first. */
  readonly sentence: string;
  readonly steps: readonly CertificateStep[];
  /** Undefined when what was given is no certificate. */
  readonly certificate?: Certificate | undefined;
  readonly jobId?: Hex | undefined;
  /** What is shown of program and data, and belongs to the job. */
  readonly package?: Package | undefined;
  /** Undefined when what was given is no certificate. */
  readonly shows?: CertificateShows | undefined;
  /** What the chain says; undefined when it was not asked, or refuses. */
  readonly settlement?: Settlement | undefined;
};

/** What the chain says of a settled job. */
export type Settlement = {
  /** Seats that gave this result, of all. */
  readonly agreeing: number;
  readonly seats: number;
  /** Unix s; undefined, as `providers`, where no block that the certificate names says so, or the node has forgotten it. */
  readonly settledAt?: number | undefined;
  readonly providers?: readonly CertificateProvider[] | undefined;
  /** False while the chain could take it back; undefined where the node can't tell. */
  readonly isFinal?: boolean | undefined;
  /** Whether more than one node says so. */
  readonly confirmed: boolean;
};

/** For all that a check asks the chain. */
const TIMEOUT_MS = 30_000;

/**
 * Checks a certificate: by computation alone, then against the market on chain, then, if asked to, by running the program again. What is
 * wrong with the certificate is never thrown: each part says in words what it found.
 *
 * @param given The text of a certificate, or a parsed one.
 * @param options The market that is trusted, and where its chain is read.
 * @throws FatalError `ACCEPTS_INVALID` for options that make no sense.
 * @example
 * ```ts
 * const { verdict, sentence } = await checkCertificate(await file.text(), { accepts: { chainId, market }, rpc });
 * ```
 */
export async function checkCertificate(
  given: string | Certificate,
  options: CheckCertificateOptions,
): Promise<CheckedCertificate> {
  requireSettings(options);
  const steps: CertificateStep[] = [];
  const refuse = (id: CertificateStep["id"], words: string): CheckedCertificate => {
    steps.push({ id, state: "refused", words });
    return { verdict: "refused", sentence: id === "again" ? words : `Not accepted. ${words}`, steps };
  };
  let certificate: Certificate;
  let opened: Package | undefined;
  try {
    // What was read by JSON.parse alone still has texts for bytes.
    const isRead = typeof given === "object" && given?.result instanceof Uint8Array;
    certificate = isRead ? given : parseCertificate(typeof given === "string" ? given : JSON.stringify(given ?? null));
    opened = openShown(certificate);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return refuse("here", error.message);
  }
  const { request, chainId, market } = certificate;
  const jobId = jobIdOf(request, { chainId, market });
  const shows = showsOf(certificate);
  const common = { certificate, jobId, package: opened, shows };
  const { accepts } = options;
  if (chainId !== accepts.chainId || market.toLowerCase() !== accepts.market.toLowerCase()) {
    return {
      ...refuse("here", `It's from market ${market} on chain ${chainId}, which isn't the one you trust.`),
      ...common,
    };
  }
  steps.push({
    id: "here",
    state: "passed",
    words: shownWords[shows],
  });

  let settlement: Settlement | undefined;
  let silence: string | undefined;
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const limit = options.signal === undefined ? timeout : AbortSignal.any([options.signal, timeout]);
  const client = options.client ?? clientOf(options.rpc, limit);
  if (client === undefined) {
    steps.push({ id: "chain", state: "skipped", words: "The chain was not asked whether this result was accepted." });
  } else {
    try {
      settlement = await Promise.race([
        askChain(client, certificate, jobId),
        untilAborted(limit).then(() => Promise.reject(limit.reason)),
      ]);
      steps.push({ id: "chain", state: "passed", words: wordsOf(settlement) });
    } catch (error) {
      options.signal?.throwIfAborted();
      if (error instanceof FatalError) return { ...refuse("chain", error.message), ...common };
      silence = isQuorateError(error) ? error.message : "The chain did not answer. Try again, or use another node.";
      steps.push({ id: "chain", state: "unknown", words: silence });
    }
  }

  if (client !== undefined && settlement !== undefined && opened !== undefined) {
    const step = await holdDraw(client, certificate, opened, limit);
    options.signal?.throwIfAborted();
    if (step?.state === "refused") return { ...refuse(step.id, step.words), ...common, settlement };
    if (step?.state === "unknown") silence = step.words;
    if (step !== undefined) steps.push(step);
  }

  if (options.again !== undefined && options.again !== false) {
    const step = await runAgain(certificate, opened, options);
    if (step.state === "refused") return { ...refuse(step.id, step.words), ...common, settlement };
    steps.push(step);
  }
  return { ...common, ...conclude(settlement, silence), settlement, steps };
}

const shownWords: Readonly<Record<CertificateShows, string>> = {
  result: "The certificate is complete. Only the chain can say whether its result was accepted.",
  program: "The certificate is complete, and shows the program that the job was given. Its data stays secret.",
  everything: "The certificate is complete, and shows the program and the data that the job was given.",
};

function showsOf({ package: shown }: Certificate): CertificateShows {
  if (shown === undefined) return "result";
  return "parts" in shown ? "program" : "everything";
}

/** A mistake in the settings is no fault of a certificate, nor silence of a chain. */
function requireSettings(options: CheckCertificateOptions): void {
  const { accepts, rpc = [] } = options ?? {};
  const refuse = (why: string): never => {
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: ${why}.`);
  };
  if (!(Number.isInteger(accepts?.chainId) && accepts.chainId > 0)) refuse("chainId isn't a chain ID");
  if (!isAddress(accepts.market, { strict: false })) refuse("market isn't an address");
  const isUrl = (url: unknown): boolean => typeof url === "string" && /^https?:/i.test(url) && URL.canParse(url);
  if (!Array.isArray(rpc) || !rpc.every(isUrl)) refuse("rpc isn't a list of URLs");
}

function conclude(
  settlement: Settlement | undefined,
  silence: string | undefined,
): Pick<CheckedCertificate, "verdict" | "sentence"> {
  if (silence !== undefined) return { verdict: "unknown", sentence: `Not known yet. ${silence}` };
  if (settlement === undefined) {
    return { verdict: "unanchored", sentence: "Not known: the chain was not asked whether this result was accepted." };
  }
  const { agreeing, seats, settledAt } = settlement;
  const day =
    settledAt === undefined
      ? ""
      : ` on ${new Intl.DateTimeFormat("en-GB", { dateStyle: "long", timeZone: "UTC" }).format(settledAt * 1_000)}`;
  return { verdict: "accepted", sentence: `Accepted by ${agreeing} of ${seats} providers${day}.` };
}

function wordsOf({ isFinal, confirmed, providers }: Settlement): string {
  return [
    "The market settled the job with this exact result.",
    ...(isFinal === false ? ["That's recent, and the chain could still undo it. Check again in half an hour."] : []),
    ...(providers === undefined ? ["The nodes don't have the details of who took part, or when."] : []),
    ...(confirmed ? [] : ["Only one node says so. Ask a second one if a lot depends on it."]),
  ].join(" ");
}

/** Holds a shown package against the request. */
function openShown({ request, package: shown }: Certificate): Package | undefined {
  if (shown === undefined) return undefined;
  const pkg =
    "parts" in shown
      ? openParts(request.contentHash, shown)
      : openContent(hexToBytes(shown.contentKey), shown.bytes, request.contentHash);
  if (pkg === undefined) throw foreign();
  const { program, shared = {} } = pkg.manifest;
  if (!pkg.files.has(program) && !Object.hasOwn(shared, program)) {
    throw new FatalError("CERTIFICATE_INVALID", "It shows files of the job without the program.");
  }
  const given = Object.entries(shown.shared ?? {});
  for (const [name, bytes] of given) if (!verifyBlock(shared[name]?.cid ?? "", bytes)) throw foreign();
  return { ...pkg, files: new Map([...pkg.files, ...given]) };
}

function foreign(): FatalError {
  return new FatalError("CERTIFICATE_INVALID", "The program or data shown don't belong to this job.");
}

async function askChain(client: PublicClient, certificate: Certificate, jobId: Hex): Promise<Settlement> {
  const { value, sure } = await askNodes(client, (reader) => readSettlement(reader, certificate, jobId));
  return { ...value, ...(await readPanel(client, certificate, jobId)), confirmed: sure };
}

/** What the market says of the job; throws a FatalError where it contradicts the certificate. */
async function readSettlement(
  client: PublicClient,
  { chainId, market, resultKey, result }: Certificate,
  jobId: Hex,
): Promise<Pick<Settlement, "agreeing" | "seats" | "isFinal">> {
  const served = await client.getChainId();
  if (served !== chainId) {
    throw new RetryableError(
      "NODE_REFUSED",
      `The node serves chain ${served}, not ${chainId}. Use a node on that chain.`,
    );
  }
  const read = { address: market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  const { phase, outcome, resultHash, agreeing, seats } = await client.readContract(read);
  if (phase === 0) {
    throw contradiction(
      "The market has no such job. If it's only minutes old, your node may be behind. Ask another one.",
    );
  }
  if (phase !== ACCEPTED || outcome !== Outcome.Ok) {
    throw contradiction("The market hasn't accepted a result for this job.");
  }
  if (!resultHashOf(hexToBytes(resultKey), result).startsWith(resultHash)) {
    throw contradiction("The market accepted a different result for this job.");
  }
  const isFinal = await client.readContract({ ...read, blockTag: "finalized" }).then(
    (state) => state.phase === ACCEPTED,
    () => undefined,
  );
  return { agreeing, seats, isFinal };
}

/** Phase of a job that ended with an accepted answer. */
const ACCEPTED = 2;

function contradiction(words: string): FatalError {
  return new FatalError("CERTIFICATE_INVALID", words);
}

/** Who took part, and when. Acceptance doesn't hang on it: nodes forget events. */
async function readPanel(
  client: PublicClient,
  { market, request, blocks }: Certificate,
  jobId: Hex,
): Promise<Pick<Settlement, "settledAt" | "providers">> {
  try {
    const { value } = await askNodes(client, async (reader) => {
      const at = { public: reader, market };
      const [opened, settled, { timestamp }] = await Promise.all([
        jobLogIn(at, jobId, "JobOpened", blocks.opened),
        jobLogIn(at, jobId, "JobSettled", blocks.settled),
        reader.getBlock({ blockNumber: BigInt(blocks.settled) }),
      ]);
      return { opened, settled, timestamp };
    });
    const { opened, settled, timestamp } = value;
    if (opened === undefined || settled === undefined) return {};
    const { places, spares } = opened.args;
    const roleOf = (place: number): PlaceRole =>
      place < request.seats ? "seat" : place < request.seats + spares ? "spare" : "shadow";
    return {
      settledAt: Number(timestamp),
      providers: places.map(({ provider }, place) => ({
        provider,
        role: roleOf(place),
        verdict: (settled.args.results[place]?.verdict ?? Verdict.None) as Verdict,
      })),
    };
  } catch {
    return {};
  }
}

/** Whether anybody could know the number of a draw before its list was fixed; undefined when a program draws nothing by a block. */
async function holdDraw(
  client: PublicClient,
  certificate: Certificate,
  shown: Package,
  signal: AbortSignal,
): Promise<CertificateStep | undefined> {
  const id = "draw";
  const drawn = drawnByBlock(shown.manifest.args);
  if (drawn === undefined) return undefined;
  const { chainId, request, result } = certificate;
  const draw = fixedDrawOf(shown, []);
  const list = showsOf(certificate) === "everything" ? draw.list : listHashIn(result);
  try {
    const checking = checkDraw(client, { drawn, draw: { ...draw, list }, requester: request.requester, chainId });
    await Promise.race([checking, untilAborted(signal).then(() => Promise.reject(signal.reason))]);
    return {
      id,
      state: "passed",
      words: "The list was fixed on chain before anybody could know the number that decided.",
    };
  } catch (error) {
    if (error instanceof FatalError) return { id, state: "refused", words: error.message };
    const words = isQuorateError(error) ? error.message : "The chain did not say whether the draw was fair. Try again.";
    return { id, state: "unknown", words };
  }
}

/** Of a list that stays secret, the program says its hash. */
function listHashIn(result: Uint8Array): string {
  try {
    const { listHash } = JSON.parse(new TextDecoder().decode(result)) as { readonly listHash?: unknown };
    return String(listHash);
  } catch {
    return "";
  }
}

async function runAgain(
  certificate: Certificate,
  shown: Package | undefined,
  { again, signal }: CheckCertificateOptions,
): Promise<CertificateStep> {
  const id = "again";
  if (shown === undefined || showsOf(certificate) !== "everything") {
    const missing = shown === undefined ? "program and data" : "the data";
    return { id, state: "skipped", words: `Its owner doesn't show ${missing}, so it can't be run again.` };
  }
  const run = await previewPackage(shown, {
    ...(typeof again === "function" ? { run: again } : {}),
    ...(signal === undefined ? {} : { signal }),
  });
  if (run.kind === "report") {
    return { id, state: "unknown", words: `This computer can't finish running the program. ${run.detail}` };
  }
  return run.kind === "ok" && equalBytes(run.output, certificate.result)
    ? { id, state: "passed", words: "Run again here, the program gives the same result." }
    : { id, state: "refused", words: "Run again here, the program gives a different result. Don't rely on this one." };
}

function clientOf(rpc: readonly string[] = [], signal: AbortSignal): PublicClient | undefined {
  if (rpc.length === 0) return undefined;
  // One node written in two ways is one node.
  const urls = new Set(rpc.map((url) => new URL(url).href));
  const nodes = [...urls].map((url) => http(url, { fetchOptions: { signal }, retryCount: 1 }));
  return createPublicClient({ transport: fallback(nodes) }) as PublicClient;
}
