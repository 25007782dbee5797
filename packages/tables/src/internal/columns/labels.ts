// Tells numbers that name something from amounts. A word such as "year" or "no" can say what a column holds ("Year
// built"), or only qualify an amount ("Sales this year"). Where the heading leaves that open, the cells decide.

const LABEL = /(?<!\p{L})(?:id|nr|zip|plz|phone|telefon|age|alter|row|index)(?!\p{L})|(?:nummer|number):?$|^#$/iu;
/** As in `tokenId`. */
const ID_SUFFIX = /\p{Ll}I[dD]$/u;
const WORD_BREAK = /(?<=\p{Ll})(?=\p{Lu})/gu;

const YEAR_WORD = /(?<!\p{L})(?:year|jahr)(?!\p{L})/iu;
const PERIOD = "(?:year|jahr|month|monat|quarter|quartal|week|woche)";
const ONLY_PERIODS = new RegExp(`^(?:${PERIOD} ?)+$`);
const HAS_PERIOD = new RegExp(`${PERIOD}\\b`);
/** The span that an amount is for: "per year", "rent/month", "year to date", "year 2". */
const SPAN = new RegExp(
  `(?:\\b(?:this|last|next|prior|previous|current|full|each|per|a|pro|dieses|letztes) |\\bvor|(?<!${PERIOD}) / )${PERIOD}|${PERIOD} (?:to date|end \\p{L}|\\d)`,
  "u",
);
const AMOUNT = /\p{Sc}|\b(?:amount|total|sum|eur|usd|betrag|summe)\b/u;
/** A year, alone or with a month, week, day or second year: 1898, 202401, 2024.1, 012024, 20242025. */
const CALENDAR_NUMBER = /^(?:(?:1\d|2[0-5])\d\d(?:\.0)?|(?:19|20)\d\d(?:\.\d\d?|\d{1,4})|[01]?\d\.?(?:19|20)\d\d)$/;
const YEAR = /^(?:1[6-9]|20)\d\d$/;
const DISTANT_YEAR = /^(?:1[0-7]|2[1-5])\d\d(?:\.0)?$/;
const YEAR_AND_MONTH = /^(?:19|20)\d\d(?:0[1-9]|1[0-2])$/;
const MONTH = /^(?:0?[1-9]|1[0-2])$/;
/** Small amounts look like months, so "Hours month" isn't enough. */
const MONTH_HEADING = /^(?:\S*|(?:billing|birth|calendar|end|fiscal|start) )(?:month|monat)$|^month (?:of|\w+ed)\b/;

/** Whether a column's numbers aren't meant to be summed. */
export function holdsLabels(heading: string, cells: readonly string[]): boolean {
  if (LABEL.test(heading) || ID_SUFFIX.test(heading)) return true;

  const spaced = heading.replace(WORD_BREAK, " ").toLowerCase();
  const words = spaced.match(/\p{L}+|\d+|[#/\p{Sc}]/gu)?.join(" ") ?? "";
  return holdsPeriods(heading, words, cells) || holdsSerialNumbers(heading, words, cells);
}

function holdsPeriods(heading: string, words: string, cells: readonly string[]): boolean {
  const namesYear = YEAR_WORD.test(heading);
  // "School year" and "Grade this year" have grades.
  if (namesYear && cells.every((cell) => /^(?:(?:19|20)\d\d|.{1,2})$/.test(cell))) return true;
  if (!HAS_PERIOD.test(words) || SPAN.test(words) || AMOUNT.test(words)) return false;

  if (namesYear) {
    if (ONLY_PERIODS.test(words.replaceAll("/ ", ""))) return true;

    // Before a noun, as in "Fiscal year sales", only recent years rule out an amount.
    const isSubject = /(?:year|jahr)(?:$| (?:of|built|\w+ed)\b)/.test(words);
    const numbers = cells.map((cell) => cell.replace(/^\D+|\D+$/g, ""));
    const dated = numbers.filter((text) => CALENDAR_NUMBER.test(text) && (isSubject || !DISTANT_YEAR.test(text)));
    return dated.length > cells.filter((cell) => /[1-9]/.test(cell)).length / 2;
  }

  // Other headings need every cell to agree: "Baujahr", "Billing month".
  const areAll = (pattern: RegExp): boolean => cells.every((cell) => pattern.test(cell));
  const namesMonth = MONTH_HEADING.test(words);
  return areAll(YEAR_AND_MONTH) || (/year|jahr/.test(words) && areAll(YEAR)) || (namesMonth && areAll(MONTH));
}

function holdsSerialNumbers(heading: string, words: string, cells: readonly string[]): boolean {
  const isCount = /(?:\bno|\bnumber|#) of\b/.test(words);
  if (isCount) return false;

  // "Order No:" and "Order no. (SAP)", but not "No shows" or "Price, no tax".
  if (/(?<!\p{L})no\P{L}*(?:$|[([])/iu.test(heading)) return true;
  // After other words, as in "Guests #", the sign can mean a count.
  if (/\b(?:order|invoice) #$/.test(words)) return true;

  // Serial numbers have one length, and share their first digits.
  const [first = ""] = cells;
  const isSerial = (cell: string): boolean =>
    /^\d{3,}$/.test(cell) && cell.length === first.length && cell.startsWith(first.slice(0, 2));
  return /\bno\b| (?:nr|number|#)$/.test(words) && cells.length > 1 && cells.every(isSerial);
}
