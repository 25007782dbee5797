import { FatalError, isQuorateError } from "@quorate/core";

const USUAL_ADVICE = "update the mapping, or confirm a new one";

/** A link's mapping can't be changed, so a table with other columns has to be. */
export function adviseForLink(error: unknown): unknown {
  if (!isQuorateError(error, "USAGE_FILE") || !error.message.includes(USUAL_ADVICE)) return error;

  const advice =
    "the link fixes the columns, so in a copy of the file, delete each new column, and restore each missing one " +
    "under its announced heading";
  return new FatalError("USAGE_FILE", error.message.replace(USUAL_ADVICE, advice));
}
