// What a check says of an accepted certificate. The web app's build translates this file, so it imports no logic.
// docs/use/certificates.md says what has to be true for each sentence.

import type { ProgramAlteration } from "../../programs/identify/identify-program.ts";
import type { CaveatWords } from "./caveat-words.ts";
import type { OriginWording } from "./origin-wording.ts";
import type { RulesWording } from "./rules-wording.ts";
import type { TableWording } from "./table-wording.ts";

export type { CaveatWords };

/** The texts of a verdict. Pass a translation as `wording` to `checkCertificate`. What it omits stays English. */
export type CertificateWording = {
  /** For dates. */
  readonly locale: string;
  accepted(agreeing: number, seats: number, day: string | undefined): string;
  resultOf(accepted: string, program: string): string;
  but(accepted: string, caveats: string): string;
  and(first: string, last: string): string;
  refused(reason: string): string;
  incomparable(reason: string): string;
  unknown(reason: string): string;
  readonly unanchored: string;
  /** Why a check stopped. */
  readonly reasons: Readonly<
    Record<"silent" | "noJob" | "noResult" | "otherResult" | "foreignFiles" | "noProgram" | "newerProgram", string>
  >;
  readyProgram(program: { readonly title: string; readonly version: string; readonly sha256: string }): string;
  readonly shows: Readonly<Record<"result" | "partial" | "everything", string>>;
  readonly chain: Readonly<Record<"settled" | "notFinal" | "oneNode" | "skipped", string>>;
  readonly again: Readonly<Record<"same" | "different" | "hidden" | "unfinished", string>>;
  /** A rerun failed in a way that may be the browser's own fault. */
  readonly browserFault: string;
  readonly alterations: Readonly<Record<ProgramAlteration, string>>;
  readonly caveats: {
    readonly programHidden: CaveatWords;
    programUnidentified(alteration: string): CaveatWords;
    readonly programCustom: CaveatWords;
    readonly hiddenFiles: CaveatWords;
    otherCode(files: string): CaveatWords;
    readonly environment: CaveatWords;
    readonly dataHidden: CaveatWords;
    readonly typedChoice: CaveatWords;
    readonly oldVersion: CaveatWords;
    readonly drawAccount: CaveatWords;
    readonly panelUnknown: CaveatWords;
    providersUnknown(known: number): CaveatWords;
    readonly knownDissent: CaveatWords;
    readonly notRunAgain: CaveatWords;
  };
  /** What a check found out about a draw's seed. `others` is a text of `otherDraws`. */
  readonly draw: {
    readonly typed: CaveatWords;
    readonly unprovenLabel: string;
    lockedAs(account: string, name: string, time: string): string;
    lockedUnnamed(account: string, time: string): string;
    lockedByNote(account: string, block: bigint, maker: string): string;
    byBlock(block: bigint, maker: string): string;
    byDrand(round: number): string;
    byTestBeacon(round: number): string;
    bySequencer(chain: string): string;
    readonly makers: Readonly<Record<"local" | "builder" | "other", string>>;
    otherDraws(count: number): string;
    lockedOthers(others: string): string;
    named(chainId: number): string;
    readonly unnamed: string;
    readonly clauses: Readonly<Record<"block" | "note" | "testBeacon", string>> & {
      unnamed(others: string): string;
      others(others: string): string;
    };
  };
  /** Loads the texts about the data's origin, which most certificates don't need. */
  origin(): Promise<OriginWording>;
  /** Loads the texts about the job's rules. */
  rules(): Promise<RulesWording>;
  /** Loads the texts about the job's tables. */
  tables(): Promise<TableWording>;
  readonly facts: Readonly<
    Record<"program" | "settings" | "environment" | "stdin" | "tasks" | "files" | "requester", string>
  >;
  readonly programs: {
    readonly hidden: string;
    readonly unidentified: string;
    custom(language: string, file: string): string;
    required(language: string): string;
  };
  readonly titleLabel: string;
  readonly disclaimer: string;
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
  reasons: {
    silent: "The chain did not answer. Try again, or use another RPC endpoint.",
    noJob: "The market has no such job. If it's only minutes old, your RPC endpoint may be behind. Ask another one.",
    noResult: "The market hasn't accepted a result for this job.",
    otherResult: "The market accepted a different result for this job.",
    foreignFiles: "The program or data shown don't belong to this job.",
    noProgram: "It shows files of the job without the program.",
    newerProgram: "It names a ready program that this version of Quorate doesn't have. Update, and try again.",
  },
  readyProgram: ({ title, version }) => `${title} ${version}`,
  shows: {
    result: "The certificate shows only a result.",
    partial: "The files that the certificate shows belong to this job. The job may have others.",
    everything: "The files that the certificate shows belong to this job.",
  },
  chain: {
    settled: "The market settled the job with this exact result.",
    notFinal: "That's recent, and the chain could still undo it. Check again in half an hour.",
    oneNode: "Only one RPC endpoint says so. Ask a second one if a lot depends on it.",
    skipped: "The chain was not asked whether this result was accepted.",
  },
  again: {
    same: "Run again here, the program gives the same result.",
    different: "Run again here, the program gives a different result. Don't rely on this one.",
    hidden: "The certificate doesn't show both program and data, so it can't be run again.",
    unfinished: "This computer can't finish running the program.",
  },
  browserFault: "This browser couldn't confirm the result. Check it on the command line, with quorate check --again.",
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
  caveats: {
    programHidden: {
      label: "program hidden",
      clause: "the program is hidden and could have printed anything",
      words:
        "Whatever the result says about how it was made is only text. Ask for a certificate that shows the program.",
    },
    programUnidentified: (alteration) => ({
      label: "program unidentified",
      clause: "the program can't be identified and could have printed anything",
      words: `The job's files don't tell what ran. ${alteration}`,
    }),
    programCustom: {
      label: "custom program",
      clause: "the program is custom code that could print anything",
      words:
        "Read the program before you rely on its result. Whoever requested the job chose it and its inputs, including anything that looks random.",
    },
    hiddenFiles: {
      label: "hidden files",
      clause: "hidden files could change what it does",
      words: "The job can have files that aren't shown. They can be code as well as data, and can replace a module.",
    },
    otherCode: (files) => ({
      label: "more code",
      clause: "other files could change what it does",
      words: `These files could be code too, so read them as well: ${files}`,
    }),
    environment: {
      label: "environment set",
      clause: "environment variables could change what it does",
      words: "An interpreter can take code from an environment variable and run it instead of the script.",
    },
    dataHidden: {
      label: "data hidden",
      clause: "the data is hidden",
      words: "You can't see what the program was given, and whoever requested the job chose it.",
    },
    typedChoice: {
      label: "organizer's choice",
      clause: "the organizer decided ties or withdrew candidates",
      words: "Nothing checked these settings, and they can change who wins.",
    },
    oldVersion: {
      label: "old version",
      clause: "this old version overlooks mistakes in the data",
      words: "This version of the program can count a name twice or ignore a column, and that can change the result.",
    },
    drawAccount: {
      label: "draw not confirmed",
      clause: "you have to check that this draw's chain, account and name were announced beforehand",
      words: "With another chain, account or name, an organizer can draw again and show only the best result.",
    },
    panelUnknown: {
      label: "providers unknown",
      clause: "the providers couldn't be looked up",
      words:
        "Either the RPC endpoints have dropped the job's history, or the certificate names the wrong blocks. The providers could all be the requester's own accounts. A full node that keeps all history would tell more.",
    },
    providersUnknown: (known) => ({
      label: "providers unknown",
      clause:
        known === 0
          ? "none of the providers that agreed is on your trust list"
          : `your trust list has only ${known} of the providers that agreed`,
      words:
        "Anyone can create provider accounts and give them any name. Providers that you don't know could be the requester's own, and could have agreed on anything.",
    }),
    knownDissent: {
      label: "trusted provider disagreed",
      clause: "a provider on your trust list gave a different answer",
      words: "The other providers outvoted one that you trust. Run the program again before you rely on the result.",
    },
    notRunAgain: {
      label: "not run again",
      clause: "it couldn't be run again here",
      words: "You asked to run the program again, and that didn't happen. Only the providers vouch for the result.",
    },
  },
  draw: {
    typed: {
      label: "typed seed",
      clause: "the organizer typed the seed and could have chosen who wins",
      words: "The organizer typed the seed, and nothing checked where it comes from. They could have chosen who wins.",
    },
    unprovenLabel: "draw not proven fair",
    lockedAs: (account, name, time) =>
      `Account ${account} locked the list and the settings as "${name}" on ${time} UTC.`,
    lockedUnnamed: (account, time) =>
      `Account ${account} locked the list and the settings without a name on ${time} UTC.`,
    lockedByNote: (account, block, maker) =>
      `Account ${account} locked the list before block ${block}, whose hash is the seed. ${maker} It was locked without an announced name, so other tries can't be ruled out.`,
    byBlock: (block, maker) => `The seed is the hash of block ${block}, which came later. ${maker}`,
    byDrand: (round) => `The seed is round ${round} of drand quicknet, which came later, and its signature is valid.`,
    byTestBeacon: (round) =>
      `The seed is round ${round} of the test beacon, which came later, and its signature is valid. Anybody can predict a test beacon.`,
    bySequencer: (chain) => `The sequencer of ${chain} could have chosen that hash.`,
    makers: {
      local: "Whoever runs this local chain could have chosen that hash.",
      builder:
        "The block's builder could have chosen that hash, and anybody can bid to be the builder, the organizer too.",
      other: "The validator or sequencer that made the block could have chosen that hash.",
    },
    otherDraws: (count) => (count === 0 ? "no other draws" : `${count} other ${count === 1 ? "draw" : "draws"}`),
    lockedOthers: (others) => `The account has locked ${others} on this chain.`,
    named: (chainId) => `It can use this name only once on chain ${chainId}.`,
    unnamed: "Without an announced name, other tries can't be ruled out.",
    clauses: {
      block: "whoever made a block could have chosen the seed",
      note: "whoever made a block could have chosen the seed, and other tries can't be ruled out",
      testBeacon: "the seed is from a test beacon, which anybody can predict",
      unnamed: (others) =>
        `the draw has no announced name, so other tries can't be ruled out (the account locked ${others})`,
      others: (others) => `the account locked ${others}`,
    },
  },
  origin: async () => (await import("./origin-wording.ts")).originWording,
  rules: async () => (await import("./rules-wording.ts")).rulesWording,
  tables: async () => (await import("./table-wording.ts")).tableWording,
  facts: {
    program: programLabel,
    settings: "Settings",
    environment: "Environment variables",
    stdin: "Standard input",
    tasks: "Tasks",
    files: "Files shown",
    requester: "Requested by",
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
};
