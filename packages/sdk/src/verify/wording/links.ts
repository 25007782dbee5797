import type { TableTopic } from "../findings.ts";

/** The texts about a link's results. Times are in UTC. */
export type LinkWording = {
  readonly publicBy: Readonly<Record<"draw" | "count" | "other", (time: string) => string>>;
  readonly seenInTime: string;
  position(number: number, total: number): string;
  otherResult(number: number, jobId: string, time: string): string;
  unseenResult(number: number, time: string): string;
  otherProgram(announced: string): string;
  otherTable(topics: string): string;
  readonly tableTopics: Readonly<Record<TableTopic, string>>;
};

/** The English texts. */
export const linkWording: LinkWording = {
  publicBy: {
    draw: (time) => `The link had to be public before ${time} UTC, when the list was locked.`,
    count: (time) => `The link had to be public before voting began. The count was on ${time} UTC.`,
    other: (time) => `The link had to be public before the data was collected. The job ended on ${time} UTC.`,
  },
  seenInTime: "You saw it before that.",
  position: (number, total) => `This is result ${number} of ${total} under this name.`,
  otherResult: (number, jobId, time) => `Result ${number} is job ${jobId}, recorded on ${time} UTC.`,
  unseenResult: (number, time) => `Result ${number} was recorded on ${time} UTC, and the link can't show it.`,
  otherProgram: (announced) => `The job's program isn't the announced one, which is ${announced}.`,
  otherTable: (topics) => `The table isn't read as announced. It differs in ${topics}.`,
  tableTopics: {
    columns: "its columns",
    filters: "the rows that count",
    lines: "the lines that are left out",
    spellings: "its spellings",
    exemptIds: "the IDs that aren't one voter's",
    options: "its format or options",
  },
};
