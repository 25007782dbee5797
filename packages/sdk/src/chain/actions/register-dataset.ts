import { queryMarketAbi } from "@quorate/abi";
import type { Address, Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link registerDataset}. */
export type RegisterDatasetParameters = WriteOptions & {
  /** The hash of the dataset's definition. Together with the sender, it determines the dataset ID. */
  readonly definition: Hex;
  /** How long a superseded root can still be queried, in seconds. */
  readonly grace: number;
  /** A hot key that may also publish and revoke roots, or the zero address for none. */
  readonly publisher: Address;
};

/** Encodes the call that {@link registerDataset} sends, without sending it. */
export const encodeRegisterDataset: Encode<RegisterDatasetParameters> = createEncoder(
  queryMarketAbi,
  "registerDataset",
);

/** Registers a dataset for the client's account. This is permanent. Publish its first root with `publishRoot`. */
export const registerDataset: Write<RegisterDatasetParameters> = writeAction(encodeRegisterDataset);
