import { jobMarketAbi } from "@quorate/abi";
import { FatalError, isJobEventName, type JobEvent } from "@quorate/core/internal";
import { type Abi, type ContractEventName, type DecodeEventLogReturnType, decodeEventLog, type Hex } from "viem";
import type { FollowedBlock, RawLog } from "./types.ts";

/** A contract event with typed arguments and its log, as a union discriminated by `name`. */
export type DecodedEvent<Contract extends Abi> = {
  [Name in ContractEventName<Contract>]: {
    readonly name: Name;
    readonly args: DecodeEventLogReturnType<Contract, Name, Hex[], Hex, true>["args"];
    readonly log: RawLog;
  };
}[ContractEventName<Contract>];

/** An event of the job market contract. */
export type MarketEvent = DecodedEvent<typeof jobMarketAbi>;

/**
 * Decodes a log. The caller must have filtered logs by the contract's address.
 *
 * @returns Undefined for an event that isn't in the ABI.
 * @throws `LOG_UNKNOWN` if the topics and data don't match the event's signature.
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
      `Log ${log.logIndex} of block ${log.blockNumber} doesn't match the market's events. ` +
        "Check that the address is a market of this version.",
      { cause: error, details: { blockNumber: log.blockNumber, logIndex: log.logIndex } },
    );
  }
}

/** Decodes a log of the job market. See {@link decodeLog}. */
export function decodeMarketLog(log: RawLog): MarketEvent | undefined {
  return decodeLog(jobMarketAbi, log);
}

/**
 * Converts a market event into the input of `foldJobEvent`.
 *
 * @param timestamp The block's timestamp, in Unix seconds.
 * @returns Undefined for events that aren't about an open job.
 */
export function jobEventOf({ name, args }: MarketEvent, timestamp: number): JobEvent | undefined {
  return isJobEventName(name) ? ({ eventName: name, args, timestamp } as JobEvent) : undefined;
}

/**
 * Decodes the market's events in a batch of blocks, in order.
 *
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
