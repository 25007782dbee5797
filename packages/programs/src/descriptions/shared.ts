import type { ReadyDescription, ReadyOption } from "../ready-description.ts";

/** For programs that read amounts. */
export const decimalOption: ReadyOption = {
  name: "decimal",
  about:
    "What separates decimals in your table: point or comma. Only needed where a number like 1.250 can be read both ways.",
  otherwise: "it's worked out from the table",
};

/** For programs that read and write amounts. */
export const amountOptions: readonly ReadyOption[] = [
  { name: "places", about: "Decimal places of the result.", otherwise: "2" },
  decimalOption,
];

/** For programs that reject a line that looks like a total. */
export const totalLineOption: ReadyOption = {
  name: "total-line",
  about: "What happens to a line that looks like a total: refuse, or data if it counts like any other line.",
  otherwise: "refuse",
};

/** Describes version 1.1 of a program that reads the same columns as in 1.0. */
export function withTotalLine(first: ReadyDescription): ReadyDescription {
  return { ...first, version: "1.1", options: [...first.options, totalLineOption] };
}

/** Replaces the descriptions of some options. */
export function overrideOptions(
  options: readonly ReadyOption[],
  changes: Readonly<Record<string, Partial<ReadyOption>>>,
): readonly ReadyOption[] {
  return options.map((option) => ({ ...option, ...changes[option.name] }));
}
