import { isQuorateError, untilAborted } from "@quorate/core/internal";
import { type Program, parseSeedSource, readDrawSource, settingsOf } from "@quorate/programs/internal";
import type { Address } from "viem";
import type { AnyPublicClient } from "../chain/clients/viem-clients.ts";
import { isSurelyAfter, parseNotBefore } from "./parse/not-before.ts";
import { type CertificateWording, certificateWording } from "./verdict/wording.ts";

/** Parameters of {@link verifyDraw}. */
export type VerifyDrawParameters = {
  /** The program that ran, recognized by its hash. It has an option for a seed. */
  readonly program: Pick<Program, "options" | "sha256">;
  /** All arguments of the manifest, in their order. */
  readonly args: readonly string[];
  /** SHA-256 of the list, in hex without `0x`. */
  readonly listHash: string;
  /** Account that requested the job. */
  readonly requester: Address;
  /** Chain of the market that the reader trusts. One registry serves all markets of a chain. */
  readonly chainId: number;
  /** Reads that chain. Without it, only what needs no chain is checked. */
  readonly client?: AnyPublicClient | undefined;
  /** When you saw the draw announced, in ISO 8601 or Unix seconds. Without it, a named draw has a caveat. */
  readonly notBefore?: string | number | undefined;
  /** A translation for typed and verified seeds. Other findings stay in English. */
  readonly wording?: CertificateWording | undefined;
  /** Stops waiting for the chain. The state is then `unknown`. */
  readonly signal?: AbortSignal | undefined;
};

/** What {@link verifyDraw} found. */
export type VerifiedDraw = {
  /** `skipped`: the seed was typed, or no chain was asked. `unknown`: the chain didn't answer. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** What it means, in full sentences. It can quote the organizer, so show it as text. */
  readonly words: string;
  /** The seed's claimed source. */
  readonly seed: "beacon" | "block" | "typed";
  /** What the reader has to know before relying on the draw: a clause in lowercase, without a period. */
  readonly caveat?: string;
  /** Account that committed to the draw. */
  readonly account?: Address;
  /** Name under which the draw was announced. */
  readonly name?: string;
  /** How many other draws the account has committed to on this chain, earlier or later. */
  readonly otherDraws?: number;
  /** When the registry recorded the commitment, in Unix seconds. */
  readonly committedAt?: number;
};

/**
 * Checks whether anyone could have chosen a draw's seed or repeated the draw. Problems with the draw are returned,
 * never thrown.
 *
 * @throws FatalError `ACCEPTS_INVALID` for a malformed `notBefore`.
 */
export async function verifyDraw(parameters: VerifyDrawParameters): Promise<VerifiedDraw> {
  const { notBefore } = parameters;
  const earliest = parseNotBefore(notBefore ?? 0);
  const { wording = certificateWording } = parameters;

  const draw = await verifySeed(parameters, wording);
  const { state, seed, name, committedAt, caveat } = draw;
  if (state !== "passed") return draw;

  const { notLocked, lockedEarly, drawDate } = await wording.rules();
  if (committedAt === undefined) return earliest > 0 ? { state: "refused", seed, words: notLocked } : draw;
  if (committedAt < earliest) return { state: "refused", seed, words: lockedEarly };

  // A draw without a name already has a caveat about other tries.
  if (name === undefined || isSurelyAfter(committedAt, notBefore)) return draw;
  return { ...draw, caveat: caveat === undefined ? drawDate.clause : wording.and(drawDate.clause, caveat) };
}

async function verifySeed(parameters: VerifyDrawParameters, wording: CertificateWording): Promise<VerifiedDraw> {
  const { program, args, signal } = parameters;
  const settings = settingsOf(args);
  const fromName = getOptionName(program, "source");
  const from = settings[fromName] ?? "";
  const source = parseSeedSource(from) ?? readDrawSource(from);
  const seed = getSeedKind(source);

  const names = Object.keys(settings);
  const isKnown = (name: string): boolean => program.options.some((option) => option.name === name);
  if (names.length !== args.length || !names.every(isKnown)) {
    const words = "The draw has a setting twice, or one that its program doesn't have. That could hide a chosen seed.";
    return { state: "refused", seed, words };
  }

  if (source === undefined) {
    const { words, clause } = wording.draw.typed;
    return { state: "skipped", seed, words, caveat: clause };
  }

  const unchecked = { seed, caveat: "the seed wasn't checked against the chain" } as const;
  try {
    // Most certificates aren't of a draw, so pages load this on demand.
    const { verifyCommitted, verifyNoted } = await import("./read/verify-source.ts");
    const { listHash, requester, chainId, client } = parameters;
    const seedName = getOptionName(program, "number");
    const draw = { program: program.sha256, args, listHash, requester, chainId, client, seedName, fromName, wording };

    const checking = "id" in source ? verifyCommitted(draw, source) : verifyNoted(draw, source);
    const aborted = signal === undefined ? [] : [untilAborted(signal).then(() => Promise.reject(signal.reason))];
    const found = await Promise.race([checking, ...aborted]);
    if (found !== undefined) return { ...found, state: "passed", seed };

    const signed =
      "beacon" in source ? `The seed is round ${source.round} of ${source.beacon}, and its signature is valid. ` : "";
    return {
      ...unchecked,
      state: "skipped",
      words: `${signed}The chain wasn't asked whether the list was locked before the seed was known.`,
    };
  } catch (error) {
    if (isQuorateError(error, "DRAW_REFUSED")) return { state: "refused", seed, words: error.message };
    const words = isQuorateError(error) ? error.message : "The chain didn't say when the list was locked. Try again.";
    return { ...unchecked, state: "unknown", words };
  }
}

function getSeedKind(source: object | undefined): VerifiedDraw["seed"] {
  if (source === undefined) return "typed";
  return "beacon" in source ? "beacon" : "block";
}

function getOptionName({ options }: VerifyDrawParameters["program"], kind: "number" | "source"): string {
  return options.find(({ comesLater }) => comesLater === kind)?.name ?? "";
}
