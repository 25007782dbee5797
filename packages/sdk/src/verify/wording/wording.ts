import type { ProgramAlteration } from "../../programs/identify/identify-program.ts";
import type { RuleTopic } from "../../programs/rules/coverage.ts";
import { type CaveatWording, caveatWording } from "./caveats.ts";
import { type DrawWording, drawWording } from "./draws.ts";
import { type FailureWording, failureWording } from "./failures.ts";
import { type LinkWording, linkWording } from "./links.ts";
import { type OriginWording, originWording } from "./origins.ts";
import { type TableWording, tableWording } from "./tables.ts";

/** The lines that say what ran. */
export type JobFact = "program" | "settings" | "environment" | "stdin" | "tasks" | "files" | "requester";

/** The texts of a verdict. */
export type CertificateWording = {
  /** For dates and lists. */
  readonly locale: string;
  accepted(agreeing: number, seats: number, day: string | undefined): string;
  resultOf(accepted: string, program: string): string;
  but(accepted: string, caveats: string): string;
  and(first: string, last: string): string;
  refused(reason: string): string;
  incomparable(reason: string): string;
  unknown(reason: string): string;
  readonly unanchored: string;
  /** Follows the first sentence, depending on who named the account: a link, the reader, or nobody. */
  readonly account: Readonly<Record<"link" | "required" | "open", (account: string) => string>>;
  readonly compareWithLink: string;
  readyProgram(program: { readonly title: string; readonly version: string; readonly sha256: string }): string;
  readonly shows: Readonly<Record<"result" | "partial" | "everything", string>>;
  readonly met: Readonly<
    Record<"rules" | "partOfRules" | "link" | "partOfLink" | "settings" | "engine" | "table", string>
  >;
  readonly chain: Readonly<Record<"settled" | "notFinal" | "oneNode" | "noEvidence" | "skipped", string>>;
  readonly again: Readonly<Record<"same" | "hidden" | "unfinished" | "browserFault", string>>;
  readonly alterations: Readonly<Record<ProgramAlteration, string>>;
  readonly topics: Readonly<Record<RuleTopic, string>>;
  readonly facts: Readonly<Record<JobFact | "engine" | "limits" | "rules" | "partOfRules" | "fullerRules", string>>;
  readonly programs: {
    readonly hidden: string;
    readonly unidentified: string;
    custom(language: string, file: string): string;
    required(language: string): string;
  };
  readonly titleLabel: string;
  readonly disclaimer: string;
  readonly failures: FailureWording;
  readonly caveats: CaveatWording;
  readonly draw: DrawWording;
  readonly link: LinkWording;
  readonly origin: OriginWording;
  readonly tables: TableWording;
};

// The build doesn't translate the value of a member named `program`.
const programLabel = "Program";

/** The English texts. */
export const certificateWording: CertificateWording = {
  locale: "en-GB",
  accepted: (agreeing, seats, day) =>
    day === undefined
      ? `Accepted by ${agreeing} of ${seats} providers`
      : `Accepted by ${agreeing} of ${seats} providers on ${day}`,
  resultOf: (accepted, program) => `${accepted} as the result of ${program}`,
  but: (accepted, caveats) => `${accepted}, but ${caveats}`,
  and: (first, last) => `${first}, and ${last}`,
  refused: (reason) => `Not accepted. ${reason}`,
  incomparable: (reason) => `Can't compare. ${reason}`,
  unknown: (reason) => `Not known yet. ${reason}`,
  unanchored: "Not known: the chain was not asked whether this result was accepted.",
  account: {
    link: (account) =>
      `Account ${account} ran it under this link's rules. Anyone can make a link with this name, so compare that account with the organizer's post.`,
    required: (account) => `Account ${account} requested it, as you require.`,
    open: (account) => `Account ${account} requested it. Compare that account with the organizer's post.`,
  },
  compareWithLink: "If the job was announced, check this certificate against the organizer's link.",
  readyProgram: ({ title, version }) => `${title} ${version}`,
  shows: {
    result: "The certificate shows only a result.",
    partial: "The files that the certificate shows belong to this job. The job may have others.",
    everything: "The files that the certificate shows belong to this job.",
  },
  met: {
    rules: "The job has the rules hash that you require.",
    partOfRules:
      "The rules that you require cover only part of this job. They don't settle everything about its table.",
    link: "The job follows the link's rules.",
    partOfLink: "The job follows the link's rules, but they don't settle everything about its table.",
    settings: "The job has the settings that you require.",
    engine: "The job ran on the engine that you require.",
    table: "Your table yields the job's data.",
  },
  chain: {
    settled: "The market settled the job with this exact result.",
    notFinal: "That's recent, and the chain could still undo it. Check again in half an hour.",
    oneNode: "Only one RPC endpoint says so. Ask a second one if a lot depends on it.",
    noEvidence:
      "The certificate has no evidence, so only RPC endpoints that keep the job's logs can name its providers.",
    skipped: "The chain was not asked whether this result was accepted.",
  },
  again: {
    same: "Run again here, the program gives the same result.",
    hidden: "The certificate doesn't show both program and data, so it can't be run again.",
    unfinished: "This computer can't finish running the program.",
    browserFault: "This browser couldn't confirm the result. Check it on the command line, with quorate check --again.",
  },
  alterations: {
    engine: "It gave a ready program's file to an engine or interpreter that the program wasn't made for.",
    environment: "It added environment variables to a ready program.",
    shared: "It added shared files to a ready program.",
    stdin: "It added standard input to a ready program.",
    tasks: "It ran a ready program several times, with other arguments each time.",
    settings: "It gave a ready program a setting twice, or one that the program doesn't have.",
    files: "It gave a ready program more files than the program takes.",
    interpreter: "It didn't start its interpreter in the usual way, so code can come from elsewhere than a script.",
  },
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
  facts: {
    program: programLabel,
    settings: "Settings",
    environment: "Environment variables",
    stdin: "Standard input",
    tasks: "Tasks",
    files: "Files shown",
    requester: "Requested by",
    engine: "Engine",
    limits: "Limits",
    rules: "Rules hash",
    partOfRules: "Hash of part of its rules",
    fullerRules: "Rules hash, with how this table was read",
  },
  programs: {
    hidden: "not shown",
    unidentified: "not identified",
    custom: (language, file) => `custom code (${language}) in the file ${file}`,
    required: (language) => `the program that you require, run as ${language}`,
  },
  titleLabel: "Title from the sender, not checked",
  disclaimer:
    "This doesn't prove that the data is true, that the providers are independent of each other, or that this was the only job.",
  failures: failureWording,
  caveats: caveatWording,
  draw: drawWording,
  link: linkWording,
  origin: originWording,
  tables: tableWording,
};
