import { FatalError, ReportCode } from "@quorate/core/internal";
import type { Hex } from "viem";

/** The meaning of each report code, and what the requester can do about it. */
const DESCRIPTIONS: Readonly<Record<keyof typeof ReportCode, string>> = {
  PackageUnavailable: "couldn't get the program and data. Check that your relays work, and that providers use them",
  PackageMismatch: "couldn't decrypt the program and data, or got different ones from those you paid for",
  RequirementsExceeded: "found that the program or data need more than the request said",
  WallTime:
    "ran out of time. Raise --wall-time (in code: `limits.wallTimeMs`), and try that with `quorate job preview`",
  HostFailure: "had a problem with the machine, or too much other work. Other providers may do better",
  EngineUnavailable: "didn't have the runtime that the program needs",
  OutputUndeterminable: "couldn't be sure to get the same output as the others",
};

const USUAL_CAUSES =
  "Usually the relays lost or damaged the program and data, or the program ran past its time limit. " +
  "Check your relays, and try it with `quorate job preview`.";

/**
 * The error for a job whose panel agreed that it couldn't run it. The reasons are unverified, because the chain counts
 * all reports as the same vote.
 *
 * @param codes One for each provider whose reason is still on the relays.
 */
export function agreedReport(jobId: Hex, codes: readonly ReportCode[]): FatalError {
  const reasons = (Object.keys(DESCRIPTIONS) as (keyof typeof ReportCode)[])
    .map((name) => ({ name, count: codes.filter((code) => code === ReportCode[name]).length }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
  const why = reasons.map(({ name, count }) => `${count} of them ${DESCRIPTIONS[name]}.`).join(" ") || USUAL_CAUSES;
  return new FatalError(
    "JOB_REPORTED",
    `The providers of job ${jobId} agreed that they couldn't run it. ${why} You can request the job again.`,
    { details: reasons.length === 0 ? {} : { reasons: reasons.map(({ name }) => name).join(",") } },
  );
}
