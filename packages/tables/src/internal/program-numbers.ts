import type { DecimalMark } from "./cells/numbers.ts";

/** How a ready program reads a number. */
export type Numbers = {
  /** Whether it has the setting `decimal`. Without it, a program reads only digits and a decimal point. */
  readonly hasSetting: boolean;
  /** What that setting says. */
  readonly mark: DecimalMark | undefined;
};

const PATTERNS: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^(-?(?:\d+|[1-9]\d{0,2}(?:,\d{3})+))(?:\.(\d+))?$/,
  ",": /^(-?(?:\d+|[1-9]\d{0,2}(?:\.\d{3})+))(?:,(\d+))?$/,
};
/** Without three digits after it, a point can't group thousands. */
const UNGROUPED = /^\d+(?:\.\d\d?)?$/;

/** Whether a program reads a cell as a given number, and as no other. */
export function readsAs(text: string, value: string, { hasSetting, mark }: Numbers): boolean {
  if (!hasSetting) return text === value;
  if (text === value && mark !== "," && UNGROUPED.test(text)) return true;

  const readings = (mark === undefined ? ([".", ","] as const) : [mark]).flatMap((one) => {
    const [, whole, part] = PATTERNS[one].exec(text) ?? [];
    return whole === undefined ? [] : whole.replace(/[.,]/g, "") + (part === undefined ? "" : `.${part}`);
  });
  return readings.length === 0 ? text === value : readings.every((reading) => reading === value);
}

/**
 * Writes a number so that a program can read it in only one way.
 *
 * @param value Digits with a decimal point; anything else stays as it is.
 * @param numbers How the program reads numbers.
 */
export function writeFor(value: string, numbers: Numbers): string {
  if (!/^-?\d+\.\d+$/.test(value)) return value;
  if (numbers.mark === ",") return value.replace(".", ",");
  if (readsAs(value, value, numbers)) return value;
  // 1.125 could be more than a thousand. 01.125 can't, and unlike 1.1250 it still fits a token with three decimals.
  return value.endsWith("0") ? value.slice(0, -1) : value.replace(/\d/, "0$&");
}
