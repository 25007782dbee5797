/** Blocks from the one that fixes a list to the one that decides. */
export const DRAW_LATER = 3n;

/** What a draw depends on beside its number: fixed before anybody can know that. */
export type FixedDraw = {
  /** SHA-256 of the list, in hex. */
  readonly list: string;
  /** SHA-256 of the program's file, in hex. */
  readonly program: string;
  /** Its arguments without those that come later. */
  readonly settings: readonly string[];
};

/**
 * What goes on chain before a draw. It also says which block will decide, so nobody can choose among blocks.
 *
 * @param draw - What is fixed.
 */
export function drawNote({ list, program, settings }: FixedDraw): string {
  return [
    "Quorate draw",
    `SHA-256 of the list: ${list}`,
    `SHA-256 of the program: ${program}`,
    ...settings,
    `The hash of block +${DRAW_LATER} decides.`,
  ].join("\n");
}

/** Where the number of a draw comes from. */
export type DrawSource = {
  /** Chain of note and block. */
  readonly chainId: number;
  /** Whose hash decides. */
  readonly block: bigint;
  /** Transaction that fixed the list, 0x-prefixed. */
  readonly note: `0x${string}`;
};

/**
 * Says where the number of a draw comes from, for people and for whoever checks it.
 *
 * @param source - Block and transaction.
 */
export function drawSource({ chainId, block, note }: DrawSource): string {
  return `block ${block} of chain ${chainId}, ${DRAW_LATER} after the one where transaction ${note} fixed the list`;
}

/**
 * Reads what {@link drawSource} says.
 *
 * @param text - As a program gets it.
 * @returns Undefined for numbers from elsewhere.
 */
export function readDrawSource(text: string): DrawSource | undefined {
  const [, block, chain, note] =
    /^block (\d{1,15}) of chain (\d{1,15}), \d+ after the one where transaction (0x[0-9a-f]{64}) fixed the list$/.exec(
      text,
    ) ?? [];
  if (block === undefined) return undefined;
  return { chainId: Number(chain), block: BigInt(block), note: note as `0x${string}` };
}
