import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { checkedAction, createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link revokeRoot}. */
export type RevokeRootParameters = WriteOptions & {
  readonly dataset: Hex;
  /** A published root. */
  readonly root: bigint;
};

/** Encodes the call that {@link revokeRoot} sends, without sending it. */
const encodeRevokeRoot: Encode<RevokeRootParameters> = createEncoder(queryMarketAbi, "revokeRoot");

/**
 * Revokes a root, so that new queries can't use it. Pending queries can still be answered. The sender must be the
 * dataset's provider or publisher.
 */
export const revokeRoot: Write<RevokeRootParameters> = checkedAction(
  "revokeRoot",
  { dataset: true, root: true },
  writeAction(encodeRevokeRoot),
);
