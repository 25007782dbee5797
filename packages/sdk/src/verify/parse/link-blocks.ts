import type { Hex } from "viem";
import type { Link } from "./link.ts";

/** A link, and any of its blocks that are at hand, as in its file. */
export type LinkSource = Link & { readonly blocks?: readonly Uint8Array[] | undefined };

/** The blocks of any kind of link. */
export type LinkBlocks = {
  readonly block: Uint8Array;
  readonly results: readonly (
    | { readonly state: "found"; readonly hash: Hex; readonly block: Uint8Array }
    | { readonly state: "missing" | "foreign" }
  )[];
};

/** The blocks of a link that this reader has. */
export function listBlocks({ block, results }: LinkBlocks): readonly Uint8Array[] {
  return [block, ...results.flatMap((result) => (result.state === "found" ? [result.block] : []))];
}
