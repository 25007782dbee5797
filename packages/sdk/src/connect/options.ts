import { FatalError } from "@quorate/core";
import * as z from "zod";

/**
 * Checks what a caller passed, who may have no type checker. A misspelled limit must not be ignored.
 *
 * @throws FatalError `INVALID_OPTIONS`
 */
export function checkOptions(call: string, schema: z.ZodType, options: unknown): void {
  const { error } = schema.safeParse(options);
  if (error !== undefined)
    throw new FatalError("INVALID_OPTIONS", `${call} can't use these options:\n${z.prettifyError(error)}`);
}
