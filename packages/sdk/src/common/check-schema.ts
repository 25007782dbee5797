import { checkArguments, FatalError } from "@quorate/core/internal";
import * as z from "zod";

/** Makes the compiler keep a schema's members equal to its type's. */
export type Shape<T> = Record<keyof T, z.ZodType>;

/**
 * `checkOptions` for a call whose values also have to fit a schema.
 *
 * @param others The call's other argument, so that the error can say where a misplaced option belongs.
 * @throws FatalError `INVALID_OPTIONS`
 */
export function checkSchema(
  call: string,
  schema: z.ZodType,
  options: unknown,
  others: { first?: z.ZodType; second?: z.ZodType } = {},
): void {
  const { error } = schema.safeParse(options);
  if (error === undefined) return;

  const unknown = error.issues.find((issue) => issue.code === "unrecognized_keys");
  if (unknown !== undefined) {
    const { path, keys } = unknown;
    const given = Object.fromEntries(keys.map((key) => [key, true]));
    const elsewhere = Object.entries(others).map(([place, other]) => [`${place} argument`, [{}, listNames(other, [])]]);
    checkArguments(call, {
      [path.join(".") || "options"]: [given, listNames(schema, path)],
      ...Object.fromEntries(elsewhere),
    });
  }

  throw new FatalError("INVALID_OPTIONS", `${call} can't use these options:\n${z.prettifyError(error)}`);
}

/** The members of the object at a path in a schema. */
function listNames(schema: unknown, path: readonly PropertyKey[]): object {
  if (schema instanceof z.ZodOptional) return listNames(schema.unwrap(), path);
  if (schema instanceof z.ZodArray) return listNames(schema.element, path.slice(1));
  if (!(schema instanceof z.ZodObject)) return {};

  const [member, ...rest] = path;
  if (member !== undefined) return listNames(schema.shape[String(member)], rest);
  return Object.fromEntries(Object.keys(schema.shape).map((name) => [name, true]));
}
