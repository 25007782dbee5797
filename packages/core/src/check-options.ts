// Every public call checks its options here before it has any effect, so that it never ignores one in silence.
import { FatalError } from "./errors.ts";

/** A flag, the values of a closed set of strings, or `true` for any other option. */
type KnownValues<Value> = [Value] extends [boolean]
  ? "boolean"
  : [Value] extends [string]
    ? Record<never, never> extends Record<Value, true>
      ? true
      : Readonly<Record<Value, true>>
    : true;

/** The members of an options type, and their values, at run time. The compiler keeps the two equal. */
export type OptionNames<T> = { readonly [Name in keyof T]-?: KnownValues<NonNullable<T[Name]>> };

/** An object that the caller passed, with the {@link OptionNames} of its type. */
type Argument = readonly [given: object | undefined, names: object];

/** The checkers of certificates and receipts have their own. */
type Code = "INVALID_OPTIONS" | "ACCEPTS_INVALID";

/**
 * Refuses an unknown option or value. A member that is undefined counts as absent.
 *
 * @throws FatalError `INVALID_OPTIONS`, or the given code.
 */
export function checkOptions<T extends object>(
  call: string,
  given: T | undefined,
  names: NoInfer<OptionNames<T>>,
  code?: Code,
): void {
  checkArguments(call, { options: [given, names] }, code);
}

/**
 * {@link checkOptions} for a call that takes several objects. It says where a misplaced option belongs, and lets it
 * pass if the same value is there too.
 *
 * @param places - The objects, by what messages call them.
 */
export function checkArguments(
  call: string,
  places: Readonly<Record<string, Argument>>,
  code: Code = "INVALID_OPTIONS",
): void {
  const known = Object.entries(places).flatMap(([place, [given, names]]) =>
    Object.keys(names).map((name) => ({ place, name, value: Object(given)[name] })),
  );

  for (const [place, [given, names]] of Object.entries(places)) {
    for (const [option, value] of Object.entries(given ?? {})) {
      if (value === undefined) continue;
      const refuse = (problem: string): never => {
        throw new FatalError(code, `${call} doesn't take ${problem}.`, { details: { option } });
      };

      if (Object.hasOwn(names, option)) {
        const values = findExpectedValues(Reflect.get(names, option), value);
        if (values !== undefined) refuse(`${quote(value)} for ${option}. Use one of ${values.map(quote).join(", ")}`);
        continue;
      }

      const [nearest] = known.toSorted((a, b) => getDistance(option, a.name) - getDistance(option, b.name));
      const isCopy = nearest?.name === option && nearest.value === value;
      if (isCopy) continue;

      const where = nearest?.place === place ? "" : ` in its ${nearest?.place}`;
      const advice = nearest?.name === option ? "Pass it" : `The nearest name is ${nearest?.name}`;
      refuse(`${option} in its ${place}. ${advice}${where}`);
    }
  }
}

/** Undefined if the value is known. */
function findExpectedValues(known: true | "boolean" | object, value: unknown): readonly unknown[] | undefined {
  if (known === true) return undefined;
  const values: readonly unknown[] = known === "boolean" ? [true, false] : Object.keys(known);
  return values.includes(value) ? undefined : values;
}

function quote(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}

/** The Levenshtein distance. */
export function getDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (const letter of from) {
    let left = Number.POSITIVE_INFINITY;
    row = row.map((above, at) => {
      const diagonal = (row[at - 1] ?? above) + (letter === to[at - 1] ? 0 : 1);
      left = Math.min(left + 1, above + 1, diagonal);
      return left;
    });
  }
  return row[to.length] as number;
}
