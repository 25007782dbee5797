import { askNodes } from "@quorate/chain";
import { FatalError, RetryableError } from "@quorate/core";
import { DRAW_LATER, type DrawSource, drawNote, type FixedDraw, readDrawSource } from "@quorate/programs";
import { type Address, isAddressEqual, type PublicClient, stringToHex, TransactionNotFoundError } from "viem";
import { read } from "../internal/read.ts";

/** A draw whose number is a block's. */
export type DrawnByBlock = {
  readonly source: DrawSource;
  /** The argument that says where the number comes from. */
  readonly from: string;
};

/**
 * Finds out from the arguments of a program whether a block decides.
 *
 * @param args Of its manifest.
 * @returns Undefined when it draws nothing, or by a number from elsewhere.
 */
export function drawnByBlock(args: readonly string[]): DrawnByBlock | undefined {
  for (const from of args) {
    const source = readDrawSource(from.slice(from.indexOf("=") + 1));
    if (source !== undefined) return { source, from };
  }
  return undefined;
}

/** Parameters of {@link checkDraw}. */
export type CheckDrawParameters = {
  readonly drawn: DrawnByBlock;
  /** The list and the program; its settings are all arguments, the number and its source included. */
  readonly draw: FixedDraw;
  /** Account that asks for the draw. */
  readonly requester: Address;
  readonly chainId: number;
  /** The setting that the program takes its seed from. Default `seed`, or without that the one that holds the block's hash. */
  readonly seedName?: string;
};

/**
 * Holds the number of a draw against the chain: whether list, program and settings were fixed before anybody could know it.
 *
 * @param node Reads the chain; a `fallback` transport names several nodes, which have to agree.
 * @param parameters The draw.
 * @throws FatalError `DRAW_REFUSED` when somebody could have chosen who wins; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function checkDraw(
  node: PublicClient,
  { drawn: { source, from }, draw, requester, chainId, seedName }: CheckDrawParameters,
): Promise<void> {
  const { value } = await askNodes(node, async (reader) => {
    const [fixed, decides] = await Promise.all([
      reader.getTransaction({ hash: source.note }),
      reader.getBlock({ blockNumber: source.block }),
    ]);
    return { fixed, decides };
  }).catch((error: unknown) => {
    if (!(error instanceof TransactionNotFoundError)) return read(Promise.reject(error));
    throw new RetryableError(
      "NODE_REFUSED",
      `The node doesn't have transaction ${source.note}, which is said to have fixed the list of this draw. Without it the draw proves nothing. Ask another node.`,
    );
  });
  const { fixed, decides } = value;
  const others = draw.settings.filter((arg) => arg !== from);
  // The program draws by this argument, whichever other one holds the block's hash.
  const named = others.find((arg) => arg.startsWith(`${seedName ?? "seed"}=`));
  const seed = named ?? others.find((arg) => seedName === undefined && arg.endsWith(`=${decides.hash}`));
  const settings = others.filter((arg) => arg !== seed);
  const isTrue =
    source.chainId === chainId &&
    seed?.slice(seed.indexOf("=") + 1) === decides.hash &&
    new Set(draw.settings.map((arg) => arg.split("=")[0])).size === draw.settings.length &&
    // The note has one setting a line, so a line break would let it stand for two sets of settings.
    !settings.some((arg) => arg.includes("\n")) &&
    fixed.blockNumber === source.block - DRAW_LATER &&
    isAddressEqual(fixed.from, requester) &&
    fixed.input === stringToHex(drawNote({ ...draw, settings }));
  if (isTrue) return;
  throw new FatalError(
    "DRAW_REFUSED",
    `The number of this draw isn't what it says: "${from.slice(from.indexOf("=") + 1)}". Whoever asked for the draw could have chosen who wins.`,
  );
}
