// The SDK advises programmers. An agent has only this server's tools, and its owner only .env.

const askOwner = (setting: string): string => `No tool can change that. The server's owner sets ${setting} in .env.`;
const REPEAT = "To start it again, repeat the original call with all its arguments.";

/** What the agent can do after an error, by its code. */
export const NEXT_STEPS: Readonly<Record<string, string>> = {
  BUDGET_TOO_LOW: askOwner("DAILY_BUDGET and MAX_PRICE"),
  DAILY_BUDGET_SPENT: askOwner("DAILY_BUDGET"),
  FUNDS_MISSING: "Ask the server's owner to fund its account.",
  JOB_CANCELED: REPEAT,
  REQUEST_EXPIRED: REPEAT,
  RUN_DECLINED: `MAX_PRICE was lowered since this job was requested. ${REPEAT}`,
  RUN_UNKNOWN: REPEAT,
  TERMS_NOT_TAKEN: askOwner("MAX_PRICE and TRUST"),
  TOO_FEW_OFFERS: askOwner("MAX_PRICE and TRUST"),
};

/** The tools' arguments have the SDK's names. This covers its calls, its commands, and the options that tools lack. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/\brunJob\b/g, "run_job"],
  [/`quorate job preview`( \(in code: `estimateJob`\))?|\bestimateJob\b/g, "preview_job"],
  [/quorate program (list|show [\w-]+)/g, "list_programs"],
  [/pass its content with the request/g, "pass its content in files"],
  [/^data (names \d+ files.+?)Put them in an archive.*/g, "files $1Combine them, or run several jobs."],
  [/Name only those that the program reads, put them in an archive.*/g, "Combine them, or run several jobs."],
  [/say what it is with runtime [^.]+/g, "give program the right extension"],
  [/, or cancel that job if it's unpaid/g, ""],
  [/raise its limits/g, "make it do less"],
  [/Raise --[a-z-]+ \(in code: `[\w.]+`\)/g, "Make the program do less"],
  [/ To [^.]+ pass localRun: false\./g, ""],
  [/ To raise the limit, pass `maxFeePerGas`[^.]+\./g, ""],
  [/ `watchJob` [^.]+\. Try other providers, or more of them\./g, " A new id pays for a new job."],
  [/connect\(\{ trust: .+?\}\)/g, "TRUST in the server's .env"],
  [/^maxPrice\b/g, "MAX_PRICE in the server's .env"],
];

export function reword(message: string): string {
  return PHRASES.reduce((text, [phrase, replacement]) => text.replace(phrase, replacement), message);
}
