import { RetryableError } from "@quorate/core";
import { findJobLog } from "../../../chain/actions/job-logs.ts";
import type { JobBlocks } from "../../../chain/evidence/evidence.ts";
import { awaitEvent } from "../../../chain/reading/await-event.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";

type Options = {
  /** A block that needn't be searched. */
  readonly opened?: number | undefined;
  readonly settled?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Finds the blocks in which a settled job was opened and settled.
 *
 * @throws RetryableError `NODE_REFUSED`, `NODE_UNREACHABLE`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findJobBlocks(
  context: RequesterContext,
  { jobId, createdAtBlock, request }: JobRecord,
  { opened, settled, signal }: Options,
): Promise<JobBlocks> {
  const findBlock = async (name: "JobOpened" | "JobSettled", byTime?: number): Promise<number> => {
    const find = () => findJobLog(context, jobId, name, createdAtBlock);
    const log = await awaitEvent(context.client, find, { byTime, signal });
    if (log !== undefined) return log.blockNumber;
    throw new RetryableError("NODE_REFUSED", `The RPC endpoint has no events of job ${jobId}. Ask another one.`);
  };

  return {
    opened: opened ?? (await findBlock("JobOpened", request.expiry)),
    settled: settled ?? (await findBlock("JobSettled")),
  };
}
