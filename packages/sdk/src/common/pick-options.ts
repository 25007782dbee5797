/** The members of an object that a workflow takes. */
export function pickOptions<T extends object, Names extends object>(
  given: T,
  names: Names,
): Pick<T, keyof T & keyof Names> {
  const entries = Object.entries(given).filter(([name]) => Object.hasOwn(names, name));
  return Object.fromEntries(entries) as Pick<T, keyof T & keyof Names>;
}
