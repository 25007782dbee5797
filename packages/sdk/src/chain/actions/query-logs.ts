import { queryMarketAbi } from "@quorate/abi";
import { type DecodedEvent, decodeLog, type RawLog } from "@quorate/chain/internal";

/** A query market event with typed arguments, discriminated by `name`. */
export type QueryMarketEvent = DecodedEvent<typeof queryMarketAbi>;

/**
 * Decodes a log that the caller has filtered by the query market's address.
 *
 * @returns Undefined for an event that this version of the ABI doesn't have.
 * @throws FatalError `LOG_UNKNOWN` if the topics and data don't match the event's signature.
 */
export function decodeQueryMarketLog(log: RawLog): QueryMarketEvent | undefined {
  return decodeLog(queryMarketAbi, log);
}
