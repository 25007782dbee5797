// What an interpreter says about a wrong value, and then goes on. A paid job's standard error reaches nobody.
import type { Script } from "./script.ts";
import type { Fault, Suspect } from "./types.ts";

const WRONG_INTEGER = /([^\s/]+:\d+): RuntimeWarning: (overflow encountered in .*|invalid value encountered in cast)/;
const NO_FLOAT_ERRORS = /([^\s/]+:\d+): RuntimeWarning: In the sandbox, float arithmetic/;
const LOST_ASSIGNMENT = /([^\s/]+:\d+): ChainedAssignmentError: /;
const CUT_BUFFER = /<Buffer( \w\w){50} \.\.\. >/;

/** Finds such a message in a run's output or diagnostics. */
export function findMessageFault({ result, spell }: Suspect, { language, code }: Script): Fault | undefined {
  if (result.kind !== "ok") return undefined;
  const prints = (pattern: RegExp): boolean => pattern.test(new TextDecoder().decode(result.output));

  if (language === "javascript" && prints(CUT_BUFFER))
    return {
      cause: "buffer",
      message: "The result shows only the first 50 bytes of a Buffer. To print all of it, use its toString.",
    };
  if (language !== "python") return undefined;

  const [, overflowAt, warning] = WRONG_INTEGER.exec(result.diagnostics) ?? [];
  if (overflowAt !== undefined)
    return {
      cause: "numbers",
      message:
        `numpy computed a wrong number at ${overflowAt}: ${warning}. Use a type that holds the value, such as ` +
        'Python\'s int or float. If you mean it, put that line under numpy.errstate(all="ignore").',
    };

  const [, strictAt] = NO_FLOAT_ERRORS.exec(result.diagnostics) ?? [];
  if (strictAt !== undefined && (/\bFloatingPointError\b/.test(code) || prints(/\b(inf|infinity|nan)\b/i)))
    return {
      cause: "numbers",
      message:
        `${strictAt} asks numpy to raise on float errors, but here they give inf or nan. ` +
        "Remove that, and check the values with numpy.isfinite.",
    };

  const [, lostAt] = LOST_ASSIGNMENT.exec(result.diagnostics) ?? [];
  if (lostAt === undefined) return undefined;
  return {
    cause: "assignment",
    message:
      `The chained assignment at ${lostAt} changes nothing in pandas 3. Assign to the table itself, as in ` +
      `df.loc[rows, "a"] = value, or choose pandas 1.5 with ${spell("runtime", "python-3.11")}.`,
  };
}
