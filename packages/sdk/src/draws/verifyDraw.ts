import { FatalError, isQuorateError, untilAborted } from "@quorate/core";
import { type Program, readDrawSource, settingsOf } from "@quorate/programs";
import type { Address, PublicClient } from "viem";
import { checkDraw } from "./checkDraw.ts";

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
  readonly client?: PublicClient | undefined;
  /** Ends the wait for the chain, with the state `unknown`. */
  readonly signal?: AbortSignal | undefined;
};

/** What {@link verifyDraw} found. */
export type VerifiedDraw = {
  /** `skipped`: the seed was typed, or no chain was asked. `unknown`: the chain didn't answer. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** What it means, in full sentences. It can quote the organizer, so show it as text. */
  readonly words: string;
  /** Where the seed is said to come from. */
  readonly seed: "beacon" | "block" | "typed";
  /** What the reader has to know before relying on the draw: a clause in lowercase, without a period. */
  readonly caveat?: string;
  /** Account that committed to the draw. */
  readonly account?: Address;
  /** Name under which the draw was announced. */
  readonly name?: string;
  /** How many other draws the account has committed to on this chain, earlier or later. */
  readonly otherDraws?: number;
};

/**
 * Checks whether anybody could choose the seed of a draw, or try again. What is wrong with the draw is never thrown.
 *
 * @param parameters The draw, and the chain to check it against.
 */
export async function verifyDraw(parameters: VerifyDrawParameters): Promise<VerifiedDraw> {
  const { program, args, listHash, requester, chainId, client, signal } = parameters;
  const nameOf = (kind: string): string => program.options.find(({ comesLater }) => comesLater === kind)?.name ?? "";
  const settings = settingsOf(args);
  const from = settings[nameOf("source")] ?? "";
  const source = readDrawSource(from);
  const seed = source === undefined ? "typed" : "block";
  const isKnown = (name: string): boolean => program.options.some((option) => option.name === name);
  const names = Object.keys(settings);
  if (names.length !== args.length || !names.every(isKnown)) {
    const words = "The draw has a setting twice, or one that its program doesn't have. That could hide a chosen seed.";
    return { state: "refused", seed, words };
  }
  if (source === undefined) {
    return {
      state: "skipped",
      seed,
      words: "The organizer typed the seed, and nothing checked where it comes from. They could have chosen who wins.",
      caveat: "the organizer typed the seed and could have chosen who wins",
    };
  }
  const unchecked = { seed, caveat: "the seed wasn't checked" } as const;
  if (client === undefined)
    return { ...unchecked, state: "skipped", words: "The chain was not asked when the list was locked." };
  try {
    const checking = checkDraw(client, {
      drawn: { source, from: `${nameOf("source")}=${from}` },
      draw: { list: listHash, program: program.sha256, settings: args },
      requester,
      chainId,
    });
    await (signal
      ? Promise.race([checking, untilAborted(signal).then(() => Promise.reject(signal.reason))])
      : checking);
  } catch (error) {
    if (error instanceof FatalError) return { state: "refused", seed, words: error.message };
    const words = isQuorateError(error) ? error.message : "The chain didn't say when the list was locked. Try again.";
    return { ...unchecked, state: "unknown", words };
  }
  return {
    state: "passed",
    seed,
    account: requester,
    words: `Account ${requester} locked the list before block ${source.block}, whose hash is the seed. Whoever made that block could have chosen it. Other tries can't be ruled out.`,
    caveat: "a block's maker could have chosen the seed, and other tries can't be ruled out",
  };
}
