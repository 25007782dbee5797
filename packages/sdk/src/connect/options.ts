import { FatalError } from "@quorate/core";
import * as z from "zod";

/**
 * Validates a caller's options at run time, so that a misspelled limit is never ignored.
 *
 * @throws FatalError `INVALID_OPTIONS`
 */
export function checkOptions(call: string, schema: z.ZodType, options: unknown): void {
  const { error } = schema.safeParse(options);
  if (error !== undefined)
    throw new FatalError("INVALID_OPTIONS", `${call} can't use these options:\n${z.prettifyError(error)}`);
}
