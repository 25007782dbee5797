import type { Hex, Package } from "@quorate/core/internal";
import { isUnpaid } from "@quorate/sdk/internal";
import type { JobClient } from "@quorate/sdk/jobs";
import { createToken, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import type { LoadedJob } from "../job/request/job-request.ts";
import { getLabel, parseJobOptions } from "../job/request/request.ts";
import { readSavedJob } from "../job/store/saved-jobs.ts";
import { takeRunNote } from "./run-note.ts";

type RunNotes = {
  /** Locks the note of this command with this package, and returns its job. */
  readonly take: (pkg: Package) => Promise<Hex | undefined>;
  readonly jobId: Hex | undefined;
  readonly release: () => Promise<void>;
};

/** Finds the job that the same `job run` paid for in 0.1.0. */
export function openRunNotes(
  context: Context,
  client: JobClient,
  job: LoadedJob,
  { address, symbol, decimals }: Token,
): RunNotes {
  const { home, signal } = context;
  const { program, options: flags } = job;
  // The command's own token would echo each amount again.
  const token = createToken(address, symbol, decimals);
  let note: Awaited<ReturnType<typeof takeRunNote>>;

  const isPaid = async (jobId: Hex): Promise<boolean> =>
    (await readSavedJob(home, jobId))?.isSent === true && !(await isUnpaid(client, { jobId }, signal));

  return {
    async take(pkg) {
      // That release had no default price.
      if (flags.price === undefined) return undefined;

      const { chainId, market } = context.network().network;
      const priceCeiling = token.parse(flags.price, "--price");
      const options = { ...parseJobOptions(flags, token, pkg.manifest.limits.wallTimeMs), priceCeiling };
      const command = { chainId, market, requester: context.address(), pkg, options, public: flags.public };

      note = await takeRunNote(home, { ...command, label: getLabel(program, flags) }, isPaid);
      return note?.jobId;
    },
    get jobId() {
      return note?.jobId;
    },
    release: async () => await note?.unlock(),
  };
}
