import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode } from "../sending/write-action.ts";

/** Parameters of {@link expire}. */
export type ExpireParameters = WriteOptions & {
  /** The quote that the query was asked with. */
  readonly quote: Quote;
};

/** Encodes the call that {@link expire} sends, without sending it. */
export const encodeExpire: Encode<ExpireParameters> = createEncoder(queryMarketAbi, "expire");
