import { quorumRead } from "@quorate/chain/internal";
import { FatalError, RetryableError } from "@quorate/core";
import { DRAW_LATER, type DrawSource, drawNote, type FixedDraw, readDrawSource } from "@quorate/programs/internal";
import { type Address, isAddressEqual, type PublicClient, stringToHex, TransactionNotFoundError } from "viem";
import { getMinedTransaction } from "../../chain/reading/mined-transaction.ts";
import { read } from "../../chain/reading/read.ts";

/** A draw whose seed is a block hash. */
export type DrawnByBlock = {
  readonly source: DrawSource;
  /** The argument that names the seed's source. */
  readonly from: string;
};

/**
 * Reads from a program's arguments whether its seed is a block hash.
 *
 * @returns Undefined if it isn't a draw, or its seed has another source.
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
  /** The list and the program. Its settings are all of the arguments, including the seed and its source. */
  readonly draw: FixedDraw;
  /** The account that requested the draw. */
  readonly requester: Address;
  readonly chainId: number;
  /**
   * The setting that the program reads its seed from. Default: `seed` if present, or else the one that holds the block
   * hash.
   */
  readonly seedName?: string;
};

/**
 * Verifies on chain that a draw's list, program and settings were locked before anyone could know its seed.
 *
 * @param publicClient With a `fallback` transport, its RPC endpoints must agree.
 * @throws FatalError `DRAW_REFUSED` if someone could have chosen the winners; RetryableError `NODE_UNREACHABLE`,
 *   `NODE_REFUSED`.
 */
export async function checkDraw(
  publicClient: PublicClient,
  { drawn: { source, from }, draw, requester, chainId, seedName }: CheckDrawParameters,
): Promise<void> {
  const { value } = await quorumRead(publicClient, async (reader) => {
    const [fixed, decides] = await Promise.all([
      getMinedTransaction(reader, { hash: source.note, blockNumber: source.block - DRAW_LATER }, publicClient),
      reader.getBlock({ blockNumber: source.block }),
    ]);
    return { fixed, decides };
  }).catch((error: unknown) => {
    if (!(error instanceof TransactionNotFoundError)) return read(Promise.reject(error));
    throw new RetryableError(
      "NODE_REFUSED",
      `The RPC endpoint doesn't have transaction ${source.note}, which should have locked this draw's list. ` +
        "Without it, the draw proves nothing. Try another endpoint.",
    );
  });

  const { fixed, decides } = value;
  const others = draw.settings.filter((arg) => arg !== from);
  // The program uses this argument as its seed, even if another one holds the block hash.
  const named = others.find((arg) => arg.startsWith(`${seedName ?? "seed"}=`));
  const seed = named ?? others.find((arg) => seedName === undefined && arg.endsWith(`=${decides.hash}`));
  const settings = others.filter((arg) => arg !== seed);

  const hasBlockHash = source.chainId === chainId && seed?.slice(seed.indexOf("=") + 1) === decides.hash;
  const hasUniqueNames = new Set(draw.settings.map((arg) => arg.split("=")[0])).size === draw.settings.length;
  // The note has one setting per line, so a line break would make it ambiguous.
  const isUnambiguous = hasUniqueNames && !settings.some((arg) => arg.includes("\n"));
  const isLockedByRequester = fixed.blockNumber === source.block - DRAW_LATER && isAddressEqual(fixed.from, requester);
  const isProven =
    hasBlockHash &&
    isUnambiguous &&
    isLockedByRequester &&
    fixed.input === stringToHex(drawNote({ ...draw, settings }));
  if (isProven) return;

  throw new FatalError(
    "DRAW_REFUSED",
    `The seed of this draw isn't what it says: "${from.slice(from.indexOf("=") + 1)}". ` +
      "Whoever asked for the draw could have chosen who wins.",
  );
}
