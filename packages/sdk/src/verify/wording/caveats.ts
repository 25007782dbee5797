import type { CaveatData } from "../findings.ts";
import type { CaveatWords, Texts } from "./texts.ts";

type Composed =
  | "programUnidentified"
  | "rulesUnconfirmed"
  | "originUnchecked"
  | "holders"
  | "draw"
  | "lateRules"
  | "newColumns";

/** The caveats whose text only needs their own data. */
export type PlainCaveats = Omit<CaveatData, Composed>;

/** `verdict/describe-caveat.ts` puts the arguments of the last ones together from other texts. */
export type CaveatWording = Texts<PlainCaveats, CaveatWords> &
  Readonly<Record<Exclude<Composed, "draw"> | "holdersUnchecked", (part: string) => CaveatWords>>;

/** What a reader has to know. docs/use/certificates.md says how to clear each. */
export const caveatWording: CaveatWording = {
  programHidden: {
    label: "program hidden",
    clause: "the program is hidden and could have printed anything",
    words: "Whatever the result says about how it was made is only text. Ask for a certificate that shows the program.",
  },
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
  otherCode: ({ files }) => ({
    label: "more code",
    clause: "other files could change what it does",
    words: `These files could be code too, so read them as well: ${files.join(", ")}`,
  }),
  dataAsCode: ({ files }) => ({
    label: "data could be code",
    clause: "the program could run its data as code",
    words: `The program loads code in a way that could run these files, and whoever requested the job supplied them: ${files.join(", ")}`,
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
  oldVersion: {
    label: "old version",
    clause: "this old version overlooks mistakes in the data",
    words: "This version of the program can count a name twice or ignore a column, and that can change the result.",
  },
  otherEngine: {
    label: "other engine",
    clause: "it ran on an outdated or unknown engine",
    words: "The same program can give another result on the current engine. Running it again doesn't show that.",
  },
  anyAccount: {
    label: "account not confirmed",
    clause: "the rules hash names no account, so anyone could have run this job",
    words: "Anyone can run the same rules on other data. Name the organizer's account too, as their post gives it.",
  },

  tableGuessed: {
    label: "table not confirmed",
    clause: "nobody confirmed which of the table's columns count",
    words: "Columns were guessed or left out, and that can change the result. Check how the table was read.",
  },
  tableChosen: {
    label: "table mapped",
    clause: "you haven't compared how the table was read with an announcement",
    words:
      "The choice of columns and rows can change the result. Check how the table was read, or require a rules hash that covers its mapping and every option, such as a skipped line.",
  },
  tableTotals: {
    label: "totals counted",
    clause: "the requester let lines count that may be totals",
    words: "A total that counts as one more line doubles a sum. Look for one in the data.",
  },
  tableUnsafe: {
    label: "data in doubt",
    clause: "the data doesn't pass the checks for tables",
    words:
      "This data would have been refused, questioned or changed before a job, as mixed currencies and totals are. Read it before you rely on the result.",
  },
  tableAmbiguous: {
    label: "two readings",
    clause: "your table's text or times can also be read in another way",
    words:
      "Its names don't fit one encoding, or the count couldn't read times that are read today. Compare the ballots with your table.",
  },
  tableRows: {
    label: "rows left out",
    clause: "rows were left out for a reason that wasn't announced",
    words: "Leaving out rows can change the result. A check with the original table lists them.",
  },
  privateFilter: {
    label: "rows left out",
    clause: "rows were left out by a private filter",
    words: "Leaving out rows can change the result. A check with the original table lists them.",
  },
  otherColumns: ({ names }) => ({
    label: "column not announced",
    clause: `the data has the column ${names.join(", ")}, which wasn't announced`,
    words:
      "Such a column can give some rows more weight than others, and only a link can announce it. Look at the data.",
  }),
  lateRules: (rules) => ({
    label: "rules added later",
    clause: `the organizer chose rules that weren't announced (${rules})`,
    words:
      "They were chosen when the data was known, and can change the result. Judge whether each is fair, and check with the original table.",
  }),
  newColumns: (columns) => ({
    label: "column not announced",
    clause: `the table has unused columns that weren't announced (${columns})`,
    words:
      "The result doesn't use them, although they could say whose rows count, or how much. Ask the organizer what they are.",
  }),

  otherFiles: ({ files }) => ({
    label: "partial origin",
    clause: "only some of the data has a checked origin",
    words: `Whoever requested the job supplied these files, and they can change the result: ${files.join(", ")}`,
  }),
  openRecipe: {
    label: "origin not confirmed",
    clause: "the requester chose the data's origin",
    words:
      "Custom code can give another result for the same data from another block or job. Require the announced origins, each with its block or job.",
  },
  openFiles: {
    label: "origin not confirmed",
    clause: "the requester chose which file has which origin",
    words: "Swapping two files can change the result. Name the file in each origin that you require.",
  },

  drawAccount: {
    label: "draw not confirmed",
    clause: "you have to check that this draw's chain, account and name were announced beforehand",
    words: "With another chain, account or name, an organizer can draw again and show only the best result.",
  },
  drawDate: {
    label: "draw date not confirmed",
    clause: "the list could have been locked before the draw was announced",
    words:
      "An organizer can draw from several accounts, and announce only the best one afterward. Require the date and time at which you saw the announcement.",
  },
  otherDraws: ({ count }) => ({
    label: "other draws",
    clause:
      count === 1 ? "this account has also locked 1 other draw" : `this account has also locked ${count} other draws`,
    words:
      "Many organizers hold several draws. If this link was public before its list was locked, the others don't matter. Compare that time with the date of the post or message that had the link.",
  }),
  seenLate: {
    label: "seen afterward",
    clause: "you only saw the link afterward",
    words:
      "That says nothing against the organizer. To learn whether the link was public in time, look at the date of the post or message that first had it.",
  },
  unseen: {
    label: "other results",
    clause: "the account recorded another result under this name, which this link can't show",
    words: "That result could differ from this one. Ask the organizer for it.",
  },

  panelUnknown: {
    label: "providers unknown",
    clause: "the providers couldn't be looked up",
    words:
      "Either the RPC endpoints have dropped the job's history, or the certificate names the wrong blocks. The providers could all be the requester's own accounts. A full node that keeps all history would tell more.",
  },
  providersUnknown: ({ known }) => ({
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

  programUnidentified: (alteration) => ({
    label: "program unidentified",
    clause: "the program can't be identified and could have printed anything",
    words: `The job's files don't tell what ran. ${alteration}`,
  }),
  rulesUnconfirmed: (topics) => ({
    label: "rules not confirmed",
    clause: `you haven't compared ${topics} with an announcement`,
    words: `Whoever requested the job chose ${topics}, and that can change the result. Compare the job with the link, the settings or the rules hash that they announced.`,
  }),
  originUnchecked: (words) => ({ label: "origin not checked", clause: "the data's origin wasn't checked", words }),
  holdersUnchecked: (words) => ({
    label: "holders not confirmed",
    clause: "the data's origin wasn't checked, so holders may be missing or wrong",
    words,
  }),
  holders: (words) => ({ label: "holders not confirmed", clause: "holders may be missing or wrong", words }),
};
