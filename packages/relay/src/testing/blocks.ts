// Blocks of one size that are all different: those of jobs, and those of links.
import { type Block, blocksOf, type Hex, utf8 } from "@quorate/core/internal";
import { buildRequest, testHash } from "@quorate/testkit";
import { encodeLinkBlock, type LinkHeader } from "@quorate/wire/internal";
import { sha256 } from "viem";

/** What the quotas count for each block here. */
export const BLOCK_BYTES = 6_000;

let nonce = 0;

type HashedBlock = Block & { readonly hash: Hex };

export function createBlock(header?: LinkHeader): HashedBlock {
  const content = utf8(`${nonce++} `);
  const bytes = new Uint8Array(BLOCK_BYTES - 4_096);
  bytes.set(header === undefined ? content : encodeLinkBlock(header, content));
  return { ...(blocksOf(bytes)[0] as Block), hash: sha256(bytes) };
}

export const createAnnouncement = (): HashedBlock => createBlock({ kind: "announcement" });
export const createResult = (announcement: Hex): HashedBlock =>
  createBlock({ kind: "result", announcement, request: buildRequest(), recordKey: testHash(1) });
