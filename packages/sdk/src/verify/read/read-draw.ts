import { quorumRead } from "@quorate/chain/internal";
import { DRAW_LATER, type DrawSource } from "@quorate/programs/internal";
import { type Address, type Hex, type PublicClient, TransactionNotFoundError } from "viem";
import { isDrawName } from "../../chain/draws/draw-name.ts";
import { type Commitment, readCommitment } from "../../chain/draws/registry.ts";
import { type Header, readHeader } from "../../chain/reading/header.ts";
import { getMinedTransaction } from "../../chain/reading/mined-transaction.ts";
import { read } from "../../chain/reading/read.ts";
import { type Failure, unknown } from "../findings.ts";
import type { DrawClaim } from "../parse/draw-claim.ts";
import { unlessUnread } from "./unless-unread.ts";

/** The plain transaction that locked a draw, and the hash of the block that decides it. */
export type NoteReading = {
  readonly note: { readonly from: Address; readonly input: Hex; readonly blockNumber: bigint | null };
  readonly blockHash: Hex;
};

/** A draw's entry in the registry. If a block decides, `headers` are those of its parent and itself. */
export type CommitmentReading = {
  readonly commitment: Commitment | undefined;
  readonly headers?: readonly [before: Header, decides: Header] | Failure;
};

/** How the chain says that a draw was locked. */
export type DrawReading = NoteReading | CommitmentReading;

/**
 * Reads the lock that a draw claims. Undefined if it claims none that could exist.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function readDrawLock(
  client: PublicClient,
  { source, requester, isAmbiguous }: DrawClaim,
): Promise<DrawReading | Failure | undefined> {
  if (source === undefined || isAmbiguous) return undefined;
  if (!("id" in source)) return await readNote(client, source);
  if ("name" in source.id && !isDrawName(source.id.name)) return undefined;

  const commitment = await readCommitment(client, requester, source.id);
  if (commitment === undefined || !("block" in source)) return { commitment };

  const { block } = source;
  const reading = quorumRead(client, (reader) =>
    Promise.all([readHeader(reader, block - 1n), readHeader(reader, block)]),
  );
  return { commitment, headers: await unlessUnread(read(reading).then(({ value }) => value)) };
}

/** @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`. */
export async function readNote(client: PublicClient, source: DrawSource): Promise<NoteReading | Failure> {
  try {
    const { value } = await quorumRead(client, (reader) =>
      Promise.all([
        getMinedTransaction(reader, { hash: source.note, blockNumber: source.block - DRAW_LATER }, client),
        reader.getBlock({ blockNumber: source.block }),
      ]),
    );
    return { note: value[0], blockHash: value[1].hash };
  } catch (error) {
    if (error instanceof TransactionNotFoundError) return unknown({ code: "noteUnread", note: source.note });
    return await read(Promise.reject(error));
  }
}
