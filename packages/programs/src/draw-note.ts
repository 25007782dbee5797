/** Blocks between the one that commits to a list and the one that decides the draw. */
export const DRAW_LATER = 3n;

/** Everything that a draw depends on besides its seed. It's committed to before anyone can know the seed. */
export type FixedDraw = {
  /** SHA-256 of the list, in hex. */
  readonly list: string;
  /** SHA-256 of the program's file, in hex. */
  readonly program: string;
  /** Its arguments without those that come later. */
  readonly settings: readonly string[];
};

/**
 * Builds the on-chain commitment for a draw. It also fixes the deciding block, so that nobody can choose among blocks.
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

/** Where a draw's seed comes from. */
export type DrawSource = {
  /** The chain of the commitment and the block. */
  readonly chainId: number;
  /** The block whose hash is the seed. */
  readonly block: bigint;
  /** Hash of the transaction that committed to the list, with `0x`. */
  readonly note: `0x${string}`;
};

/** Describes the source of a draw's seed, for both readers and verifiers. */
export function drawSource({ chainId, block, note }: DrawSource): string {
  return `block ${block} of chain ${chainId}, ${DRAW_LATER} after the one where transaction ${note} fixed the list`;
}

/** Parses the text of {@link drawSource}. Undefined for a seed from another source. */
export function readDrawSource(text: string): DrawSource | undefined {
  const [, block, chain, note] =
    /^block (\d{1,15}) of chain (\d{1,15}), \d+ after the one where transaction (0x[0-9a-f]{64}) fixed the list$/.exec(
      text,
    ) ?? [];
  if (block === undefined) return undefined;
  return { chainId: Number(chain), block: BigInt(block), note: note as `0x${string}` };
}
