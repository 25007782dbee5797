import { jobMarketAbi } from "@quorate/abi";
import { quorumRead } from "@quorate/chain/internal";
import { equalBytes, Outcome, type Package, resultHashOf, untilAborted, visibleText } from "@quorate/core/internal";
import { type Address, hexToBytes, type PublicClient } from "viem";
import { ACCEPTED } from "../../chain/actions/get-job.ts";
import { NoAnswer, type OriginEndpoints } from "../../chain/origins/endpoints.ts";
import { CHECK_TIMEOUT_MS } from "../../chain/origins/outlook.ts";
import { readTable } from "../../chain/origins/read-table.ts";
import {
  type ChainOrigin,
  decodeOrigins,
  getFileName,
  matchesRecipe,
  type Origin,
  type OriginRecipe,
} from "../../chain/origins/recipe.ts";
import { needsTokenHistory } from "../../chain/origins/variables.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import { knownInterpreters } from "../../programs/identify/interpreters.ts";
import type { CaveatWords } from "../verdict/caveat-words.ts";
import { describeTable, listChainCaveats } from "../verdict/describe-origins.ts";
import type { OriginWording } from "../verdict/origin-wording.ts";
import { findHoldersDoubt } from "./check-holders.ts";

export { parseOriginRecipe } from "../../chain/origins/recipe.ts";

/** A data file that was fetched again, with the same bytes. */
export type CheckedOrigin = {
  readonly origin: Origin;
  /** Such as "The data is what the chain held at block 21000000." */
  readonly sentence: string;
  /** Which contract, events and blocks that means. Always show it with the sentence. */
  readonly description: string;
};

/** What became of a job's origins. */
export type OriginFindings = {
  readonly state: "passed" | "refused" | "unknown";
  readonly words: string;
  readonly caveats: readonly (CaveatWords & {
    readonly id: "originUnchecked" | "originPartial";
    readonly reason?: string;
  })[];
  /** Only set if all passed. */
  readonly origins?: readonly CheckedOrigin[];
  /** Replaces the general warning that the data may be untrue. */
  readonly disclaimer?: string | undefined;
};

/** What {@link checkOrigins} needs. */
export type CheckOriginsParameters = {
  /** Undefined if the certificate shows only a result. */
  readonly pkg: Package | undefined;
  readonly program: IdentifiedProgram;
  /** Whether the certificate shows all of the job's files. */
  readonly isWhole: boolean;
  /** The reader's requirement, already parsed. */
  readonly required: readonly OriginRecipe[] | undefined;
  readonly market: Address;
  /** Creates a client for the market's chain. Undefined if the reader asks no chain. */
  readonly connect: (signal: AbortSignal) => PublicClient | undefined;
  readonly endpoints: OriginEndpoints;
  readonly wording: OriginWording;
};

const MAX_QUOTED_LENGTH = 400;
const NEWLINE = 10;

/** Thrown with the reason why the data isn't what its origin says. */
class Refusal extends Error {}

/**
 * Fetches a job's data again from its recipes, which are untrusted, and compares it.
 *
 * @throws Only the signal's reason.
 */
export async function checkOrigins(parameters: CheckOriginsParameters): Promise<OriginFindings> {
  const { pkg, program, isWhole, required, endpoints } = parameters;
  const { wording } = parameters;
  const toCaveat = needsTokenHistory(program) ? wording.holdersUncheckedCaveat : wording.uncheckedCaveat;
  const stop = (state: "refused" | "unknown", words: string): OriginFindings => {
    return { state, words, caveats: [{ id: "originUnchecked", ...toCaveat(words) }] };
  };

  if (pkg === undefined) return stop("refused", wording.hidden);
  const origins = decodeOrigins(pkg.manifest);
  if (origins === "malformed") return stop("refused", wording.malformed);
  if (origins === "newer") return stop("unknown", wording.newer);
  if (origins.length === 0 && required === undefined) return stop("unknown", wording.notFromChain);
  if (!isWhole) return stop(required === undefined ? "unknown" : "refused", wording.hidden);
  if (origins.some(({ file }) => !pkg.files.has(file))) return stop("refused", wording.malformed);

  const otherFiles = listDataFiles(pkg, program).filter((name) => !origins.some(({ file }) => file === name));
  if (required !== undefined && (otherFiles.length > 0 || !meetsRequirement(origins, required)))
    return stop("refused", wording.notRequired);

  const timeout = AbortSignal.timeout(CHECK_TIMEOUT_MS);
  const signal = AbortSignal.any([timeout, ...(endpoints.signal === undefined ? [] : [endpoints.signal])]);
  const client = parameters.connect(signal);
  if (client === undefined) return stop("unknown", wording.offline);

  const context = { ...parameters, client, wording, endpoints: { ...endpoints, signal } };
  const isOnlyData = origins.length === 1 && otherFiles.length === 0;
  // A custom transport may ignore the signal.
  const aborted = untilAborted(signal).then(() => undefined);

  const checked: CheckedOrigin[] = [];
  let unknown: string | undefined;
  let holdersDoubt: string | undefined;
  for (const origin of origins) {
    const bytes = pkg.files.get(origin.file) as Uint8Array;
    const checking =
      origin.kind === "job" ? checkResult(origin, bytes, context) : checkTable(origin, bytes, isOnlyData, context);
    try {
      const found = await Promise.race([checking, aborted]);
      if (found === undefined) throw signal.reason;
      const { doubt, ...texts } = found;
      checked.push({ origin, ...texts });
      holdersDoubt ??= doubt;
    } catch (error) {
      endpoints.signal?.throwIfAborted();
      if (error instanceof Refusal) return stop("refused", error.message);

      const reported = error instanceof NoAnswer ? error.obstacle : "silent";
      const obstacle = timeout.aborted ? "tooLarge" : reported;
      const place = origin.kind === "job" ? origin.file : wording.place(origin.file, origin.chainId, origin.block);
      // A later origin may still prove the certificate wrong.
      unknown ??= wording.unchecked(place, wording.obstacles[obstacle]);
    }
  }

  if (unknown !== undefined) return stop("unknown", unknown);
  const words = checked.map(({ sentence, description }) => `${sentence} ${description}`).join(" ");
  const partial = { id: "originPartial", ...wording.otherFilesCaveat(otherFiles.join(", ")) } as const;
  const caveats = otherFiles.length === 0 ? [] : [partial];
  if (holdersDoubt !== undefined) caveats.push({ id: "originPartial", ...wording.holdersCaveat(holdersDoubt) });

  // An earlier job can print anything.
  const isAllFromChain = caveats.length === 0 && origins.every(({ kind }) => kind !== "job");
  const disclaimer = isAllFromChain ? wording.disclaimer : undefined;

  const choices = [
    ...(program.kind === "custom" && !required?.every(isPinned) ? [wording.openRecipeCaveat] : []),
    ...(required !== undefined && mayBeSwapped(origins, required) ? [wording.openFilesCaveat] : []),
  ].map((choice) => ({ id: "originPartial", reason: "originUnconfirmed", ...choice }) as const);
  return { state: "passed", words, caveats: [...caveats, ...choices], origins: checked, disclaimer };
}

/**
 * Custom code can read its recipes, and they seed its random numbers, so a requirement may leave nothing open. The
 * chain determines a block's hash and a result's key, and file names are among the job's rules.
 */
function isPinned(recipe: OriginRecipe): boolean {
  return recipe.kind === "job" || recipe.block !== undefined;
}

/** Recipes without a file name can trade places, unless each file has its default name. */
function mayBeSwapped(origins: readonly Origin[], required: readonly OriginRecipe[]): boolean {
  const unnamed = required.filter(({ file }) => file === undefined);
  const withDefaults = required.map((recipe) => ({ ...recipe, file: getFileName(recipe) }));
  return unnamed.length > 1 && !meetsRequirement(origins, withDefaults);
}

/** Every file but the program and its interpreter, including shared ones that aren't shown. */
function listDataFiles({ manifest, files }: Package, program: IdentifiedProgram): readonly string[] {
  const { shared = {} } = manifest;
  const isInterpreter = (name: string): boolean =>
    Object.hasOwn(shared, name) && knownInterpreters.some((known) => known.files[name] === shared[name]?.cid);
  const own = "file" in program ? program.file : manifest.program;
  return [...new Set([...files.keys(), ...Object.keys(shared)])].filter((name) => name !== own && !isInterpreter(name));
}

/** Any further origin could be the one that the program really uses. */
function meetsRequirement(origins: readonly Origin[], required: readonly OriginRecipe[]): boolean {
  return (
    origins.length === required.length &&
    origins.every((origin) => required.some((recipe) => matchesRecipe(origin, recipe))) &&
    required.every((recipe) => origins.some((origin) => matchesRecipe(origin, recipe)))
  );
}

type Context = CheckOriginsParameters & { readonly client: PublicClient };
/** `doubt` says why true data may still not be what the program takes it for. */
type Found = Omit<CheckedOrigin, "origin"> & { readonly doubt?: string | undefined };

async function checkTable(
  origin: ChainOrigin,
  bytes: Uint8Array,
  isOnlyData: boolean,
  { endpoints, program, wording }: Context,
): Promise<Found> {
  const { file, block } = origin;
  const table = await readTable(origin, endpoints, bytes.length);
  if (typeof table === "string") throw new Refusal(`${wording.differs(block)} ${wording.mismatches[table]}`);
  if (!equalBytes(table.bytes, bytes)) {
    const difference = describeDifference(file, bytes, table.bytes, wording);
    throw new Refusal([wording.differs(block), difference, ...listChainCaveats(origin, wording)].join(" "));
  }

  const sentence = isOnlyData ? wording.held(block) : wording.fileHeld(file, block);
  const description = describeTable(origin, table, wording);
  if (program.kind !== "ready" || !needsTokenHistory(program)) return { sentence, description };

  const doubt = await findHoldersDoubt({ ...table, origin, endpoints }, program.args, wording);
  if (doubt !== undefined) return { sentence, description, doubt: doubt.words };
  return { sentence, description: `${description} ${wording.balancesMatch}` };
}

async function checkResult(
  { file, jobId, resultKey }: Origin & { kind: "job" },
  bytes: Uint8Array,
  { client, market, program, wording }: Context,
): Promise<Found> {
  const call = { address: market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  const { value: state, sure } = await quorumRead(client, (reader) => reader.readContract(call));
  const isAccepted = state.phase === ACCEPTED && state.outcome === Outcome.Ok;
  if (!isAccepted || !resultHashOf(hexToBytes(resultKey), bytes).startsWith(state.resultHash))
    throw new Refusal(wording.notResult(file, jobId));

  const description = [wording.checkThatJob, ...(sure ? [] : [wording.oneEndpoint])].join(" ");
  const doubt = needsTokenHistory(program) ? wording.notFromChain : undefined;
  return { sentence: wording.result(file, jobId), description, doubt };
}

/** Quotes the first line in which two files differ. */
function describeDifference(file: string, given: Uint8Array, held: Uint8Array, wording: OriginWording): string {
  let at = 0;
  let start = 0;
  let line = 1;
  for (; at < given.length && given[at] === held[at]; at += 1) {
    if (given[at] !== NEWLINE) continue;
    start = at + 1;
    line += 1;
  }

  // In a long line, the quote starts shortly before the difference.
  const from = Math.max(start, at - MAX_QUOTED_LENGTH + 80);
  const quote = (bytes: Uint8Array): string => {
    const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.subarray(from, from + MAX_QUOTED_LENGTH));
    return visibleText(JSON.stringify(text.split("\n")[0]));
  };

  if (start >= given.length) return wording.lineMissing(file, line, quote(held));
  if (start >= held.length) return wording.lineAdded(file, line, quote(given));
  return wording.lineChanged(file, line, quote(given), quote(held));
}
