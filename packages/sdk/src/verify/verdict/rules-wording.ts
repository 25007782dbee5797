// What a check says of a job's rules. The web app's build translates this file, so it imports no logic.
import type { RuleTopic } from "../../programs/rules/coverage.ts";
import type { CaveatWords } from "./caveat-words.ts";

/** The texts about what a requester chose, and what a reader requires of it. */
export type RulesWording = {
  readonly topics: Readonly<Record<RuleTopic, string>>;
  unconfirmed(topics: string): CaveatWords;
  readonly otherEngine: CaveatWords;
  dataAsCode(files: string): CaveatWords;
  readonly drawDate: CaveatWords;
  readonly lockedEarly: string;
  readonly notLocked: string;
  readonly facts: Readonly<Record<"engine" | "limits" | "rules", string>>;
  readonly met: Readonly<Record<"rules" | "settings" | "engine", string>>;
  readonly unmet: Readonly<Record<"unknown" | "hiddenFiles" | "rules" | "engine" | "args" | "notReady", string>> & {
    settings(names: string): string;
  };
  /** Follows `met.rules` if the reader requires no account. */
  readonly anyAccount: string;
  /** About a hash and the way that a table was read. */
  readonly table: Readonly<Record<"partly" | "partialHash" | "differs" | "privateFilter" | "hidden", string>>;
};

/** The English texts. */
export const rulesWording: RulesWording = {
  topics: {
    engine: "the engine",
    settings: "the settings",
    environment: "the environment variables",
    standardInput: "the standard input",
    tasks: "the tasks",
    interpreter: "the interpreter",
    files: "the file names",
    limits: "the limits",
  },
  unconfirmed: (topics) => ({
    label: "rules not confirmed",
    clause: `the requester chose ${topics}`,
    words: `Whoever requested the job chose ${topics}, and that can change the result. Compare the job with the settings or the rules hash that they announced.`,
  }),
  otherEngine: {
    label: "other engine",
    clause: "it ran on an outdated or unknown engine",
    words: "The same program can give another result on the current engine. Running it again doesn't show that.",
  },
  dataAsCode: (files) => ({
    label: "data could be code",
    clause: "the program could run its data as code",
    words: `The program loads code in a way that could run these files, and whoever requested the job supplied them: ${files}`,
  }),
  drawDate: {
    label: "draw date not confirmed",
    clause: "the list could have been locked before the draw was announced",
    words:
      "An organizer can draw from several accounts, and announce only the best one afterward. Require the date and time at which you saw the announcement.",
  },
  lockedEarly:
    "The list was locked before the time that you require, so that time doesn't show that the draw was announced first. If you saw it late, require the time of the organizer's post.",
  notLocked: "It doesn't prove when a draw's list was locked, and you require a time.",
  facts: { engine: "Engine", limits: "Limits", rules: "Rules hash" },
  met: {
    rules: "The job has the rules hash that you require.",
    settings: "The job has the settings that you require.",
    engine: "The job ran on the engine that you require.",
  },
  unmet: {
    unknown: "Its program is hidden or can't be identified, so it can't prove the rules that you require.",
    hiddenFiles: "It doesn't show all files of its custom code, so it can't prove the rules that you require.",
    rules: "The job doesn't have the rules hash that you require. Something other than its data differs.",
    engine: "The job didn't run on the engine that you require.",
    args: "The job's arguments aren't the ones that you require.",
    notReady: "You require settings, but the job ran custom code, which only has arguments.",
    settings: (names) => `These settings differ from what you require: ${names}.`,
  },
  anyAccount: "That hash names no account, so anyone could have run this job.",
  table: {
    partly: "The rules that you require cover only part of this job. They don't settle everything about its table.",
    partialHash: "Hash of part of its rules",
    differs:
      "The job doesn't have the rules hash that you require. It has other columns, filters or options for its table. To see them, check it without that hash.",
    privateFilter:
      "The job doesn't prove the rules hash that you require. Its table was read differently, or that hash covers a filter that the job keeps private. Proving such a filter takes the original table, with exactly the announced values. To see how it was read, check it without that hash.",
    hidden:
      "The rules that you require say how the table is read, and the certificate hides that with the data. Ask for one that shows everything.",
  },
};
