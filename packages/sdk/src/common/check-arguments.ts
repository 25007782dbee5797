import { FatalError } from "@quorate/core";

/** The members of a type, at run time. The compiler keeps the two equal. */
export type OptionNames<T> = Readonly<Record<keyof T, true>>;

/** An object that the caller passed, with the {@link OptionNames} of its type. */
type Argument = readonly [given: object | undefined, names: object];

const warned = new Set<string>();

/**
 * Makes sure that a workflow ignores no option in silence. A misplaced or misspelled option is refused. Other members
 * only get a warning, because programs spread their own objects into these arguments.
 *
 * @param places - The arguments, by what messages call them.
 * @param unsupported - Safeguards of other workflows, which a caller mustn't believe to work here.
 * @throws FatalError `INVALID_OPTIONS`
 */
export function checkArguments(
  call: string,
  places: Readonly<Record<string, Argument>>,
  unsupported: readonly string[] = [],
): void {
  const known = Object.entries(places).flatMap(([place, [given, names]]) =>
    Object.keys(names).map((name) => ({ place, name, value: Object(given)[name] })),
  );

  for (const [place, [given, names]] of Object.entries(places)) {
    for (const [option, value] of Object.entries(given ?? {})) {
      if (value === undefined || Object.hasOwn(names, option)) continue;

      const exact = known.find(({ name }) => name === option);
      const isCopy = exact?.value === value;
      if (isCopy) continue;

      const meant = exact ?? known.find(({ name }) => isNearMiss(option, name));
      const isLost = meant !== undefined && meant.value === undefined;
      const problem = `${call} doesn't take ${option} in its ${place}.`;
      if (isLost || unsupported.includes(option)) {
        const advice = isLost ? `Pass ${meant.name} in its ${meant.place}.` : "Leave it out.";
        throw new FatalError("INVALID_OPTIONS", `${problem} This call paid nothing. ${advice}`, {
          details: { option },
        });
      }

      if (!warned.has(problem)) console.warn(`quorate: ${problem} It's ignored.`);
      warned.add(problem);
    }
  }
}

/** The members of an object that a workflow takes. */
export function pickOptions<T extends object, Names extends object>(
  given: T,
  names: Names,
): Pick<T, keyof T & keyof Names> {
  const entries = Object.entries(given).filter(([name]) => Object.hasOwn(names, name));
  return Object.fromEntries(entries) as Pick<T, keyof T & keyof Names>;
}

/** Whether two names differ only in case, separators, a missing unit, or one typing error. */
function isNearMiss(given: string, name: string): boolean {
  const typed = given.toLowerCase().replaceAll(/[-_]/g, "");
  const wanted = name.toLowerCase();
  if (typed === wanted || `${typed}ms` === wanted) return true;
  // One letter turns a short name into another word, such as `id` into `cid`.
  if (wanted.length < 5) return false;

  let at = 0;
  while (typed[at] === wanted[at]) at++;

  const isRestEqual = (skipTyped: number, skipWanted: number): boolean =>
    typed.slice(at + skipTyped) === wanted.slice(at + skipWanted);
  const isSwap = typed[at] === wanted[at + 1] && typed[at + 1] === wanted[at] && isRestEqual(2, 2);
  return isSwap || isRestEqual(1, 1) || isRestEqual(1, 0) || isRestEqual(0, 1);
}
