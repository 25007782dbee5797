import { rpcTransport } from "@quorate/chain";
import {
  equalBytes,
  FatalError,
  isQuorateError,
  jobIdOf,
  type Package,
  untilAborted,
  visibleText,
  withJson,
} from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { type Address, createPublicClient, type Hex, type PublicClient } from "viem";
import type { AnyPublicClient } from "../chain/clients/viem-clients.ts";
import type { OriginRecipe } from "../chain/origins/recipe.ts";
import { hasOrigins, needsTokenHistory } from "../chain/origins/variables.ts";
import { differsBeyondTraps, mayBeBrowserFault } from "../common/browser-fault.ts";
import { limitSignal } from "../common/limit-signal.ts";
import { type IdentifiedProgram, identifyProgram } from "../programs/identify/identify-program.ts";
import type { PackageRunner } from "../programs/preview-package.ts";
import type { IdentifiedJob } from "../programs/rules/coverage.ts";
import { toFixedDraw } from "../programs/to-fixed-draw.ts";
import { type CertificateCaveat, formatAcceptedSentence, listCaveats } from "./compare/caveats.ts";
import type { RuleFindings } from "./compare/check-rules.ts";
import type { TableFindings } from "./compare/check-tables.ts";
import {
  type CertificateAccepts,
  findUnmetProviders,
  findUnmetRequirement,
  PROGRAM_HIDDEN,
  validateOptions,
} from "./parse/accepts.ts";
import {
  type Certificate,
  type CertificateShows,
  certificateToJson,
  packageToJson,
  parseCertificate,
} from "./parse/certificate.ts";
import { parseNotBefore } from "./parse/not-before.ts";
import { openShown } from "./parse/open-shown.ts";
import type { CheckedOrigin, OriginFindings } from "./read/check-origins.ts";
import { readSettlement, type Settlement } from "./read/read-settlement.ts";
import { type CertificateFact, listFacts } from "./verdict/facts.ts";
import { type CertificateWording, certificateWording } from "./verdict/wording.ts";
import type { VerifiedDraw, VerifyDrawParameters } from "./verify-draw.ts";

/** Options of {@link checkCertificate}. */
export type CheckCertificateOptions = {
  /**
   * The market that you trust, and any other requirements. Anyone can deploy a market that accepts whatever they like.
   */
  readonly accepts: CertificateAccepts;
  /** Your trust list. Unlike `accepts.providers`, it only decides whether the verdict warns of unknown providers. */
  readonly knownProviders?: readonly Address[] | undefined;
  /**
   * JSON-RPC endpoints for its chain, in order of preference. If there are several, two must agree. Without any, the
   * chain isn't checked.
   */
  readonly rpc?: readonly string[] | undefined;
  /** Use instead of `rpc` to read the chain. */
  readonly client?: AnyPublicClient | undefined;
  /**
   * More endpoints for fetching the data again, asked before `rpc` or `client`: archive endpoints, or those of another
   * chain. A function returns the ones for a chain ID.
   */
  readonly originRpc?: readonly string[] | ((chainId: number) => readonly string[]) | undefined;
  /**
   * Reruns the program locally, if the certificate shows it and its data. Pass a runner to use a separate process, for
   * example. Default false.
   */
  readonly again?: boolean | PackageRunner | undefined;
  /** A translation of the verdict's texts. The rarer reasons for a rejection stay in English. */
  readonly wording?: CertificateWording | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * One step of a check: `here` is offline, `chain` reads the chain, `draw` checks a draw's seed, and `again` reruns
 * the program.
 */
export type CertificateStep = {
  readonly id: "here" | "chain" | "draw" | "again";
  /** Marks the second `chain` step, which fetches the data again from its origin. */
  readonly isOrigin?: true;
  /** `unknown` means that the chain didn't respond, or that this machine can't run the program. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** A description for people. */
  readonly words: string;
};

/**
 * The outcome of a check.
 *
 * - `accepted`: the market settled this result, and it meets `accepts`.
 * - `unanchored`: it passed the offline checks, but the chain wasn't asked.
 * - `unknown`: the chain didn't respond.
 * - `refused`: it's invalid, or doesn't meet `accepts`.
 */
export type CheckedCertificate = {
  readonly verdict: "accepted" | "unanchored" | "unknown" | "refused";
  /**
   * It's refused only because it, or your file, lacks what a requirement needs. That's no sign of a forgery, so don't
   * show it as one. It isn't verified either.
   */
  readonly isIncomparable?: true;
  /** The one sentence to show first. If it's accepted, it has the clause of every caveat. */
  readonly sentence: string;
  /** What isn't known. Show an accepted result as good only if there are none. Empty when it's refused. */
  readonly caveats: readonly CertificateCaveat[];
  /** Text to show below the sentence: the caveats and steps without duplicates, then what no certificate proves. */
  readonly explanation: readonly string[];
  /**
   * Program, settings, environment, files and requester, as lines to show. Empty unless it's accepted or unanchored.
   */
  readonly facts: readonly CertificateFact[];
  /** Lines to show after `facts`, such as how the table was read, the engine and the rules hash. */
  readonly ruleFacts?: readonly CertificateFact<string>[];
  /** The certificate's title, which proves nothing, with a label that says so. Show both, apart from the verdict. */
  readonly title?: { readonly label: string; readonly text: string } | undefined;
  readonly steps: readonly CertificateStep[];
  /** Undefined if the input isn't a certificate. */
  readonly certificate?: Certificate | undefined;
  readonly jobId?: Hex | undefined;
  /** The program and data that the certificate shows, verified to belong to the job. */
  readonly package?: Package | undefined;
  /** What ran. Undefined unless it's accepted or unanchored. */
  readonly program?: IdentifiedProgram | undefined;
  /** Where the seed came from, for a ready program that has one. */
  readonly draw?: VerifiedDraw | undefined;
  /** The data files that were fetched again with the same bytes. Undefined unless every origin of the job passed. */
  readonly origins?: readonly CheckedOrigin[] | undefined;
  /** Undefined if the input isn't a certificate. */
  readonly shows?: CertificateShows | undefined;
  /** The on-chain settlement. Undefined if the chain wasn't asked, or contradicts the certificate. */
  readonly settlement?: Settlement | undefined;
};

/** Covers all chain reads of one check, except those of origins. */
const TIMEOUT_MS = 45_000;

// Pages load these on demand. Most jobs have no origin.
const loadOrigins = () => import("./read/check-origins.ts");
const loadRules = () => import("./compare/check-rules.ts");
// It imports the table reader.
const loadTables = () => import("./compare/check-tables.ts");

/**
 * Verifies a certificate: first offline, then against the market on chain, and optionally by rerunning the program.
 * It returns the whole verdict, which `quorate check`, the web app and `<quorate-result>` only display. Problems with
 * the certificate are reported in the verdict's steps, never thrown.
 *
 * @param given The text of a certificate, or a parsed one.
 * @throws FatalError `ACCEPTS_INVALID` for invalid options.
 * @example
 * ```ts
 * const accepts = { chainId, market, program: "draw" };
 * const { verdict, sentence } = await checkCertificate(await file.text(), { accepts, rpc });
 * ```
 */
export async function checkCertificate(
  given: string | Certificate,
  options: CheckCertificateOptions,
): Promise<CheckedCertificate> {
  validateOptions(options);
  const { knownProviders = [] } = options;
  const required = options.accepts.origins && (await parseRequiredOrigins(options.accepts.origins));
  const { wording = certificateWording } = options;

  const steps: CertificateStep[] = [];
  let found: Pick<CheckedCertificate, "certificate" | "jobId" | "package" | "shows" | "settlement" | "draw"> = {};
  /** Ends the check at a step that failed. The verdict repeats none of the certificate's claims. */
  const stop = (
    id: CertificateStep["id"],
    state: "refused" | "unknown",
    words: string,
    mark?: Pick<CertificateStep, "isOrigin">,
  ): CheckedCertificate => {
    steps.push({ id, ...mark, state, words });
    const sentence = wording[state](words);
    return { ...found, verdict: state, sentence, caveats: [], explanation: [], facts: [], steps };
  };

  const stopUnmet = (
    words: string,
    isIncomparable: boolean,
    id: CertificateStep["id"] = "here",
  ): CheckedCertificate => {
    const refused = stop(id, "refused", words);
    return isIncomparable ? { ...refused, isIncomparable, sentence: wording.incomparable(words) } : refused;
  };

  let certificate: Certificate;
  let pkg: Package | undefined;
  try {
    // After a plain JSON.parse, byte fields are still strings.
    const isRead = typeof given === "object" && given?.result instanceof Uint8Array;
    certificate = isRead ? given : parseCertificate(typeof given === "string" ? given : JSON.stringify(given ?? null));
    pkg = await openShown(certificate, wording);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    // That message quotes the manifest's keys, which an attacker controls.
    return stop("here", "refused", error.code === "MANIFEST_MALFORMED" ? "Its manifest is malformed." : error.message);
  }

  const { request, chainId, market } = certificate;
  const jobId = jobIdOf(request, { chainId, market });
  const shows = getShows(certificate);
  found = {
    certificate: withJson(certificate, certificateToJson),
    jobId,
    package: pkg && withJson(pkg, packageToJson),
    shows,
  };

  const program =
    pkg === undefined ? ({ kind: "hidden" } as const) : identifyProgram(pkg, { isPartial: shows === "program" });
  const unmet = findUnmetRequirement(options.accepts, { chainId, market, request, program, pkg });
  if (unmet !== undefined) return stopUnmet(unmet, unmet === PROGRAM_HIDDEN);

  const [{ checkRules }, rulesWording] = await Promise.all([loadRules(), wording.rules()]);
  const job = { program, isWhole: shows === "everything", requester: request.requester };
  const compareRules = (compared: Package | undefined): RuleFindings | string =>
    checkRules({ ...job, pkg: compared, accepts: options.accepts, wording: rulesWording, locale: wording.locale });

  let rules = compareRules(pkg);
  const { table } = options.accepts;
  if (rules === rulesWording.table.privateFilter && table !== undefined) {
    const { revealFilters } = await loadTables();
    rules = compareRules(await revealFilters({ ...pkg, program } as IdentifiedJob, table));
  }

  const hidden = [rulesWording.unmet.hiddenFiles, rulesWording.table.hidden];
  if (typeof rules === "string") return stopUnmet(rules, pkg === undefined || hidden.includes(rules));
  const { accepts } = rules;

  const tables = await checkReading(job.isWhole ? pkg : undefined, program, rules, wording);
  if ("unmet" in tables) return stopUnmet(tables.unmet, tables.isIncomparable);

  const described = rules.describe(tables.caveats);
  const shown = wording.shows[shows === "program" ? "partial" : shows];
  steps.push({ id: "here", state: "passed", words: [shown, ...described.met, ...tables.met].join(" ") });

  let settlement: Settlement | undefined;
  const signal = limitSignal(options.signal, TIMEOUT_MS);
  const client = options.client ?? createClient(options.rpc, signal);
  if (client === undefined) steps.push({ id: "chain", state: "skipped", words: wording.chain.skipped });
  else {
    try {
      settlement = await Promise.race([
        readSettlement(client, certificate, jobId, [...knownProviders, ...(accepts.providers ?? [])], wording),
        untilAborted(signal).then(() => Promise.reject(signal.reason)),
      ]);
    } catch (error) {
      options.signal?.throwIfAborted();
      if (error instanceof FatalError) return stop("chain", "refused", error.message);
      return stop("chain", "unknown", isQuorateError(error) ? error.message : wording.reasons.silent);
    }

    found = { ...found, settlement };
    if (accepts.providers !== undefined) {
      if (settlement.providers === undefined) {
        const { words } = wording.caveats.panelUnknown;
        return stop("chain", "unknown", `You require certain providers, and they couldn't be looked up. ${words}`);
      }
      const tooFew = findUnmetProviders(accepts.providers, settlement.providers, request.quorum);
      if (tooFew !== undefined) return stop("chain", "refused", tooFew);
    }

    steps.push({ id: "chain", state: "passed", words: describeSettlement(settlement, wording) });
  }

  // An exact time, because the verdict has its own caveat for a missing or vague one.
  const notBefore = parseNotBefore(accepts.notBefore ?? 0);
  const draw = pkg && (await checkSeed(certificate, pkg, program, { client, signal, wording, notBefore }));
  options.signal?.throwIfAborted();
  if (draw !== undefined) {
    found = { ...found, draw };
    if (draw.state === "refused" || draw.state === "unknown") return stop("draw", draw.state, draw.words);
    steps.push({ id: "draw", state: draw.state, words: draw.words });
  }

  // Only a draw that passed has a name.
  const isNamedBeaconDraw = draw?.name === accepts.draw && draw?.seed === "beacon";
  if (accepts.draw !== undefined && !isNamedBeaconDraw)
    return stopUnmet("It doesn't prove a draw by a beacon under the name that you require.", pkg === undefined, "draw");
  if (accepts.notBefore !== undefined && draw?.committedAt === undefined)
    return stopUnmet(rulesWording.notLocked, pkg === undefined, "draw");

  const origin = await checkData(certificate, pkg, program, required, { ...options, wording });
  if (origin !== undefined) {
    const { state, words } = origin;
    const endsCheck = state === "refused" || (state === "unknown" && required !== undefined);
    if (endsCheck) return stop("chain", state, words, { isOrigin: true });
    steps.push({ id: "chain", isOrigin: true, state, words });
  }

  const again = options.again ? await rerun(certificate, pkg, options, wording) : undefined;
  if (again?.state === "refused") return stop("again", "refused", again.words);
  if (again !== undefined) steps.push(again);

  const isNotRunAgain = again !== undefined && again.state !== "passed";
  const caveats = listCaveats(
    { accepts, shows, pkg, program, rules, tables, draw, origin, settlement, isNotRunAgain },
    wording,
  );

  const { origins, disclaimer = wording.disclaimer } = origin ?? {};
  return {
    ...found,
    ...(origins && { origins }),
    ...(settlement === undefined
      ? { verdict: "unanchored", sentence: wording.unanchored }
      : { verdict: "accepted", sentence: formatAcceptedSentence(settlement, { accepts, program }, caveats, wording) }),
    caveats,
    explanation: [...new Set([...caveats, ...steps].map(({ words }) => words)), disclaimer],
    facts: listFacts(request, pkg, program, wording),
    ruleFacts: [...tables.facts, ...described.facts],
    title: describeTitle(certificate, wording),
    program,
    steps,
  };
}

function getShows({ package: shown }: Certificate): CertificateShows {
  if (shown === undefined) return "result";
  return "parts" in shown ? "program" : "everything";
}

function describeSettlement({ isFinal, confirmed }: Settlement, { chain }: CertificateWording): string {
  const sentences = [chain.settled];
  if (isFinal === false) sentences.push(chain.notFinal);
  if (!confirmed) sentences.push(chain.oneNode);
  return sentences.join(" ");
}

/** A certificate that was given as an object hasn't been through the schema. */
function describeTitle({ title }: Certificate, wording: CertificateWording): CheckedCertificate["title"] {
  return title === undefined
    ? undefined
    : { label: wording.titleLabel, text: visibleText(title.replaceAll(/\s+/g, " ")) };
}

/** @param pkg Undefined unless the certificate shows all data. */
async function checkReading(
  pkg: Package | undefined,
  program: IdentifiedProgram,
  { accepts: { table: published }, tableCoverage: coverage }: RuleFindings,
  { tables }: CertificateWording,
): Promise<TableFindings | { readonly unmet: string; readonly isIncomparable: boolean }> {
  const isCheckable = program.kind === "ready" || (program.kind === "custom" && published !== undefined);
  if (pkg === undefined || !isCheckable) {
    if (published !== undefined) return { unmet: (await tables()).unmet.hidden, isIncomparable: true };
    return { met: [], facts: [], caveats: [] };
  }

  const [{ checkTables }, wording] = await Promise.all([loadTables(), tables()]);
  const found = await checkTables({ job: { ...pkg, program }, published, coverage, wording });
  if (typeof found !== "string") return found;

  return { unmet: found, isIncomparable: found === wording.leftOut.ownCopy };
}

/** Undefined unless a ready program with a seed ran: any other program may ignore the seed that it's given. */
async function checkSeed(
  certificate: Certificate,
  pkg: Package,
  identified: IdentifiedProgram,
  options: Pick<VerifyDrawParameters, "client" | "signal" | "wording" | "notBefore">,
): Promise<VerifiedDraw | undefined> {
  const program = identified.kind === "ready" ? programOfHash(identified.sha256) : undefined;
  if (program === undefined || !program.options.some(({ comesLater }) => comesLater !== undefined)) return undefined;

  const { chainId, request, result } = certificate;
  const listHash = getShows(certificate) === "everything" ? toFixedDraw(pkg, []).list : readListHash(result);
  // Most certificates aren't of a draw, so pages load this on demand.
  const { verifyDraw } = await import("./verify-draw.ts");
  return await verifyDraw({
    program,
    args: pkg.manifest.args,
    listHash,
    requester: request.requester,
    chainId,
    ...options,
  });
}

async function parseRequiredOrigins(recipes: readonly OriginRecipe[]): Promise<readonly OriginRecipe[]> {
  const { parseOriginRecipe } = await loadOrigins();
  try {
    return recipes.map(parseOriginRecipe);
  } catch (cause) {
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed. ${(cause as Error).message}`, { cause });
  }
}

/** Undefined if the job claims no origin, and neither the reader nor the program needs one. */
async function checkData(
  certificate: Certificate,
  pkg: Package | undefined,
  program: IdentifiedProgram,
  required: readonly OriginRecipe[] | undefined,
  options: CheckCertificateOptions & { readonly wording: CertificateWording },
): Promise<OriginFindings | undefined> {
  const { client, originRpc = [], signal } = options;
  const isNeeded = required !== undefined || needsTokenHistory(program);
  if (!isNeeded && (pkg === undefined || !hasOrigins(pkg.manifest))) return undefined;

  const [{ checkOrigins }, wording] = await Promise.all([loadOrigins(), options.wording.origin()]);
  const rpc = (chainId: number): readonly string[] => [
    ...(typeof originRpc === "function" ? originRpc(chainId) : originRpc),
    ...(client === undefined ? (options.rpc ?? []) : []),
  ];
  return await checkOrigins({
    pkg,
    program,
    isWhole: getShows(certificate) === "everything",
    required,
    market: certificate.market,
    connect: (limit) => client ?? createClient(options.rpc, limit),
    endpoints: { rpc, client, signal },
    wording,
  });
}

/** Ready programs print the hash of the list that they drew from. */
function readListHash(result: Uint8Array): string {
  try {
    const { listHash } = JSON.parse(new TextDecoder().decode(result)) as { readonly listHash?: unknown };
    return String(listHash);
  } catch {
    return "";
  }
}

async function rerun(
  certificate: Certificate,
  pkg: Package | undefined,
  { again, signal }: CheckCertificateOptions,
  { again: words, browserFault }: CertificateWording,
): Promise<CertificateStep> {
  const id = "again";
  if (pkg === undefined || getShows(certificate) !== "everything") return { id, state: "skipped", words: words.hidden };

  const [{ previewPackage }, { addLauncher }] = await Promise.all([
    import("../programs/preview-package.ts"),
    import("../programs/add-launcher.ts"),
  ]);
  const run = await previewPackage(addLauncher(pkg), { run: typeof again === "function" ? again : undefined, signal });
  if (run.kind === "report") return { id, state: "unknown", words: `${words.unfinished} ${run.detail}` };

  const isSame = run.kind === "ok" && equalBytes(run.output, certificate.result);
  if (isSame) return { id, state: "passed", words: words.same };

  const isExcused = mayBeBrowserFault(run) && !differsBeyondTraps(run, certificate.result);
  if (isExcused) return { id, state: "unknown", words: browserFault };
  return { id, state: "refused", words: words.different };
}

function createClient(rpc: readonly string[] = [], signal: AbortSignal): PublicClient | undefined {
  if (rpc.length === 0) return undefined;
  return createPublicClient({ transport: rpcTransport(rpc, { getSignal: () => signal }) }) as PublicClient;
}
