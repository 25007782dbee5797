import { queryMarketAbi } from "@quorate/abi";
import { type DecodedEvent, decodeLog, type RawLog } from "@quorate/chain";

/** An event of the query market with typed arguments; a union over all events, told apart by `name`. */
export type QueryMarketEvent = DecodedEvent<typeof queryMarketAbi>;

/**
 * Decodes a log of the query market.
 *
 * @param log Log as followed; the caller has filtered by the query market's address.
 * @returns The event, or `undefined` for an event that this version of the ABI does not know.
 * @throws FatalError `LOG_UNKNOWN` when topics and data do not fit the event that the first topic names.
 */
export function decodeQueryMarketLog(log: RawLog): QueryMarketEvent | undefined {
  return decodeLog(queryMarketAbi, log);
}
