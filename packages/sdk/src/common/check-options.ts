import { FatalError } from "@quorate/core";
import * as z from "zod";

/**
 * Validates a caller's options at run time, so that a misspelled limit is never ignored.
 *
 * @param others The call's other argument, so that the error can say where a misplaced option belongs.
 * @throws FatalError `INVALID_OPTIONS`
 */
export function checkOptions(
  call: string,
  schema: z.ZodType,
  options: unknown,
  others: { first?: z.ZodType; second?: z.ZodType } = {},
): void {
  const { error } = schema.safeParse(options);
  if (error === undefined) return;

  const unknown = error.issues.flatMap((issue) => (issue.code === "unrecognized_keys" ? issue.keys : []));
  const advice = Object.entries(others).flatMap(([position, other]) => {
    const misplaced = unknown.filter((name) => other instanceof z.ZodObject && Object.hasOwn(other.shape, name));
    return misplaced.map((name) => `Pass ${name} in the ${position} argument.`);
  });

  throw new FatalError(
    "INVALID_OPTIONS",
    [`${call} can't use these options:`, z.prettifyError(error), ...advice].join("\n"),
  );
}
