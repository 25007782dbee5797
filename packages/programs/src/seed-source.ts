/** Randomness beacons, by their name in results. */
export type BeaconName = "drand quicknet" | "the test beacon";

/** Identifies a commitment: an announced name, or 16 hex digits for an unnamed draw. */
export type DrawId = { readonly name: string } | { readonly unnamed: string };

/** The claimed source of a committed draw's seed. Verifiers check all of it against the commitment. */
export type SeedSource = { readonly id: DrawId } & (
  | { readonly beacon: BeaconName; readonly round: number; readonly signature: string }
  | { readonly block: bigint }
);

/** Formats a seed source as the program receives and shows it. The draw's name must not contain double quotes. */
export function formatSeedSource(source: SeedSource): string {
  const draw = "name" in source.id ? `draw "${source.id.name}"` : `unnamed draw ${source.id.unnamed}`;
  return "block" in source
    ? `block ${source.block}, for the ${draw}`
    : `round ${source.round} of ${source.beacon}, for the ${draw}, signature ${source.signature}`;
}

const DRAW = 'for the (?:draw "(?<name>[^"]+)"|unnamed draw (?<unnamed>[0-9a-f]{16}))';
const BY_BLOCK = new RegExp(`^block (?<block>[1-9]\\d{0,14}), ${DRAW}$`);
const BY_BEACON = new RegExp(
  `^round (?<round>[1-9]\\d{0,14}) of (?<beacon>drand quicknet|the test beacon), ${DRAW}, signature (?<signature>[0-9a-f]{96})$`,
);

/** Parses the output of {@link formatSeedSource}. Undefined for any other text. */
export function parseSeedSource(text: string): SeedSource | undefined {
  const groups = (BY_BLOCK.exec(text) ?? BY_BEACON.exec(text))?.groups;
  if (groups === undefined) return undefined;
  const { name, unnamed = "", block, beacon, round, signature = "" } = groups;
  const id = name === undefined ? { unnamed } : { name };
  if (block !== undefined) return { id, block: BigInt(block) };
  return { id, beacon: beacon as BeaconName, round: Number(round), signature };
}
