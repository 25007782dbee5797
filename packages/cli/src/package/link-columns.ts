import { FatalError, isQuorateError } from "@quorate/core";

const USUAL_ADVICE = "update the mapping, or confirm a new one";

/** The columns that a link uses can't be changed, so a table that lacks one has to be. */
export function adviseForLink(error: unknown): unknown {
  if (!isQuorateError(error, "USAGE_FILE") || !error.message.includes(USUAL_ADVICE)) return error;

  const advice = "the link fixes the columns that count, so in a copy of the file, give each its announced heading";
  return new FatalError("USAGE_FILE", error.message.replace(USUAL_ADVICE, advice));
}
