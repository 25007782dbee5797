import { jobMarketAbi } from "@quorate/abi";
import { FatalError, isJobEventName, type JobEvent } from "@quorate/core";
import { type Abi, type ContractEventName, type DecodeEventLogReturnType, decodeEventLog, type Hex } from "viem";
import type { FollowedBlock, RawLog } from "./types.ts";

/**
 * An event of a contract with typed arguments and the log that it came in; a union over all events, told apart by
 * `name`.
 */
export type DecodedEvent<Contract extends Abi> = {
  [Name in ContractEventName<Contract>]: {
    readonly name: Name;
    readonly args: DecodeEventLogReturnType<Contract, Name, Hex[], Hex, true>["args"];
    readonly log: RawLog;
  };
}[ContractEventName<Contract>];

/** An event of the market. */
export type MarketEvent = DecodedEvent<typeof jobMarketAbi>;

/**
 * Decodes a log.
 *
 * @param abi Of the contract.
 * @param log Log as followed; the caller has filtered by the contract's address.
 * @returns The event, or `undefined` for an event that this version of the ABI does not know.
 * @throws `LOG_UNKNOWN` when topics and data do not fit the event that the first topic names.
 */
export function decodeLog<const Contract extends Abi>(abi: Contract, log: RawLog): DecodedEvent<Contract> | undefined {
  try {
    const { eventName, args } = decodeEventLog({
      abi: abi as Abi,
      data: log.data,
      topics: log.topics as [Hex, ...Hex[]],
      strict: true,
    });
    return { name: eventName, args, log } as unknown as DecodedEvent<Contract>;
  } catch (error) {
    if ((error as Error).name === "AbiEventSignatureNotFoundError" || log.topics.length === 0) return undefined;
    throw new FatalError(
      "LOG_UNKNOWN",
      `Log ${log.logIndex} of block ${log.blockNumber} doesn't match the market's events. Check that the address is a market of this version.`,
      { cause: error, details: { blockNumber: log.blockNumber, logIndex: log.logIndex } },
    );
  }
}

/**
 * Decodes a log of the market, see {@link decodeLog}.
 *
 * @param log Log as followed; the caller has filtered by the market's address.
 */
export function decodeMarketLog(log: RawLog): MarketEvent | undefined {
  return decodeLog(jobMarketAbi, log);
}

/**
 * An event of the market as `foldJobEvent` takes it.
 *
 * @param event Decoded.
 * @param timestamp Of its block, unix s.
 * @returns Undefined for events that say nothing about one open job.
 */
export function jobEventOf({ name, args }: MarketEvent, timestamp: number): JobEvent | undefined {
  return isJobEventName(name) ? ({ eventName: name, args, timestamp } as JobEvent) : undefined;
}

/**
 * The market's events in followed blocks, in order.
 *
 * @param blocks Blocks of a batch.
 * @throws `LOG_UNKNOWN`.
 */
export function marketEvents(blocks: readonly FollowedBlock[]): MarketEvent[] {
  return blocks.flatMap((block) =>
    block.logs.flatMap((log) => {
      const event = decodeMarketLog(log);
      return event === undefined ? [] : [event];
    }),
  );
}
