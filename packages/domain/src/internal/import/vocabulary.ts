// What headings and labels say. A word that's missing here is judged by the shape of its column's cells, or doubted.
import { isEmptyDate } from "./cells.ts";

/** What a column is about. */
export type Topic = "leaving" | "currency" | "period" | "hire" | "status" | "employment" | "marital" | "unrelated";

/** The first match counts. */
const HEADINGS: Readonly<Record<Topic, RegExp>> = {
  leaving:
    /(?<!(?:days|hours|leave|pto|vacation|holidays?|balance|amount) )\bleft\b|\bleav(?:ing|er)|terminat|\btermed\b|\bterm (?:date|year|month|reason|code|type)|separat|resign|\b(?:exit|quit)|offboard|employment end|end of employment|austritt|ausgeschieden|kundigung|sortie/,
  currency: /currency|\b(?:ccy|curr?|waers)$|wae?hrung|devise|moneda|moeda|valuta/,
  period:
    /^(?:pay(?:roll|ment)? |salary |wage |rate |comp(?:ensation)? )?(?:freq(?:uency)?|period|basis|cycle|interval|per)(?: code)?$|\b(?:pay(?:roll|ment)?|salary|wage|rate) ?(?:freq|schedule|type|unit)|(?:pays|payments|periods) per year/,
  hire: /^(?:date (?:of )?)?(?:original |employment )?(?:join(?:ed|ing)?|hired?|start(?:ed)?|commence(?:d|ment)|eintritt(?:sdatum)?)(?: date| on)?$/,
  /** Whether someone is still employed. */
  status: /^(?:(?:employee|employment|worker|staff|hr|payroll) ?)?(?:status|stat\d|(?:is ?)?a[ck]tive?)$/,
  /** The kind of employment, which some systems replace when people leave. */
  employment: /^(?:employment|(?:employee|employment|worker|staff|contract) (?:type|class|category|group))$/,
  marital: /marital|civil status|familienstand/,
  /** Neither about leaving nor about what the amounts mean. */
  unrelated:
    /(?:^| )(?:gender|sex|geschlecht|ethnicity|nationality|language|department|dept|abteilung|division|team|business unit|cost center|kostenstelle|location|standort|office|city|country|region|(?:work|home) state|zip|postal|plz|manager|supervisor|reports to|title|grade|level|flsa(?: status)?|(?:tax|filing|visa|veteran) status|notice period|bonus|commission|allowance|overtime|review|appraisal|promotion|raise|training|anniversary)(?: (?:name|id|code|date|amount))?$/,
};

const FORMER =
  /\b(?:terminated|termed|left|leaver|former|ex (?:employee|staff|worker)|alumn\w+|quit|separated|retired|retiree|resigned|dismissed|fired|laid off|offboarded|no longer|deceased|ina[ck]tive?|ausgeschieden|ausgetreten)\b/;
const ACTIVE = /^(?:a[ck]ti(?:ve?|f|vo)|current|employed)$/;
const EMPLOYED =
  /^(?:(?:a[ck]tive?|current|employed|employee|regular|permanent|temporary|temp|fixed term|seasonal|casual|(?:full|part) ?time|ft|pt|vollzeit|teilzeit|contract(?:or)?|intern|apprentice|trainee|probation|salar(?:y|ied)|hourly|(?:non ?)?exempt|(?:on |paid |parental |maternity |sick )*leave)(?: |$))+$/;

/** Lowercases a text, and reduces it to words without accents. */
export function toWords(text: string): string {
  return text
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .normalize("NFD")
    .toLowerCase()
    .replace(/\p{M}/gu, "")
    .replace(/[^\p{L}\p{N}\p{Sc}]+/gu, " ")
    .trim();
}

/** What a heading says that its column is about, if it's a known one. */
export function classifyHeading(column: string): Topic | undefined {
  const words = toWords(column);
  return (Object.keys(HEADINGS) as Topic[]).find((topic) => HEADINGS[topic].test(words));
}

/** Whether a cell says that someone has left. */
export function saysFormer(text: string): boolean {
  return FORMER.test(toWords(text));
}

/** Whether a cell says that someone is at work today. */
export function saysActive(text: string): boolean {
  return ACTIVE.test(toWords(text));
}

/** Whether a cell only has words for people who are employed, such as `Regular Full-time`. */
export function saysEmployed(text: string): boolean {
  return saysActive(text) || EMPLOYED.test(toWords(text));
}

/** Whether a cell stands for no value. */
export function isPlaceholder(text: string): boolean {
  return isEmptyDate(text) || /^(?:|#?n\/?a|null|none)$/i.test(text);
}
