// What a link's check says. The web app's build translates this file, so it imports no logic.
import type { CaveatWords } from "./caveat-words.ts";

/** The texts about a link's results. */
export type LinkWording = {
  /** These end an accepted verdict. Times are in UTC. */
  byAccount(account: string): string;
  readonly publicBy: Readonly<Record<"draw" | "count" | "other", (time: string) => string>>;
  readonly seenInTime: string;
  position(number: number, total: number): string;
  readonly caveats: Readonly<Record<"seenLate" | "unseen", CaveatWords>> & {
    otherDraws(count: number): CaveatWords;
    otherColumns(names: string): CaveatWords;
  };
  readonly states: Readonly<Record<"missing" | "foreign", string>>;
  /** Which rule a job doesn't follow. */
  readonly differs: {
    account(account: string, organizer: string): string;
    otherProgram(announced: string): string;
    settings(names: string): string;
    table(topics: string): string;
    readonly drawName: string;
    readonly other: string;
  };
  readonly tableTopics: Readonly<Record<"columns" | "filters" | "lines" | "options", string>>;
  readonly skipped: string;
  /** Shown before payment. */
  readonly warnings: Readonly<Record<"recount" | "ballotRecount" | "tooLarge", string>> & {
    caveat(clause: string): string;
  };
};

/** The English texts. */
export const linkWording: LinkWording = {
  byAccount: (account) => `Account ${account} ran it under this link's rules.`,
  publicBy: {
    draw: (time) => `The link had to be public before ${time} UTC, when the list was locked.`,
    count: (time) => `The link had to be public before voting began. The count was on ${time} UTC.`,
    other: (time) => `The link had to be public before the data was collected. The job ended on ${time} UTC.`,
  },
  seenInTime: "You saw it before that.",
  position: (number, total) => `This is result ${number} of ${total} under this name.`,
  caveats: {
    otherDraws: (count) => ({
      label: "other draws",
      clause:
        count === 1 ? "this account has also locked 1 other draw" : `this account has also locked ${count} other draws`,
      words:
        "Many organizers hold several draws. If this link was public before its list was locked, the others don't matter. Compare that time with the date of the post or message that had the link.",
    }),
    otherColumns: (names) => ({
      label: "column not announced",
      clause: `the data has the column ${names}, which the link didn't announce`,
      words: "Such a column can give some rows more weight than others. Look at the data.",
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
  },
  states: {
    missing:
      "The organizer recorded this result, but no server that answered has it. Anyone with its file can put it back.",
    foreign: "The organizer recorded this result under the same name, but it belongs to another link or can't be read.",
  },
  differs: {
    account: (account, organizer) => `The job is by account ${account}, and the link names ${organizer}.`,
    otherProgram: (announced) => `The job's program isn't the announced one, which is ${announced}.`,
    settings: (names) => `These settings differ from the announced ones: ${names}.`,
    table: (topics) => `The table isn't read as announced. It differs in ${topics}.`,
    drawName: "The list wasn't locked under the announced name, with a beacon as the source of its seed.",
    other: "The job's engine or the format of its file differs from the announced rules.",
  },
  tableTopics: {
    columns: "its columns",
    filters: "the rows that count",
    lines: "the lines that are left out",
    options: "its format or options",
  },
  skipped: "Rows left out with",
  warnings: {
    recount: "This link already has a result. The new one will appear beside it, and both stay public.",
    ballotRecount:
      "This link already has a count. The recount will appear beside it, and the difference between the two can reveal how someone voted.",
    tooLarge: "The data is too large for a link, so readers won't see it, and can't fully verify the result.",
    caveat: (clause) => `Readers will be warned that ${clause}.`,
  },
};
