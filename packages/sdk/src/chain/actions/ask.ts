import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode } from "../sending/write-action.ts";

/** Parameters of {@link ask}. */
export type AskParameters = WriteOptions & {
  /** The quote as the provider signed it. Its asker must be the client's account. */
  readonly quote: Quote;
  /** Signed by the provider, or by one of its agents within that agent's limits. */
  readonly signature: Hex;
};

/** Encodes the call that {@link ask} sends, without sending it. */
export const encodeAsk: Encode<AskParameters> = createEncoder(queryMarketAbi, "ask");
