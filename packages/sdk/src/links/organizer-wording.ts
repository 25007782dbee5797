// What an organizer is told before paying. The web app's build translates this file.

/** The texts about announcing and running a link. */
export type OrganizerWording = {
  readonly recount: string;
  readonly ballotRecount: string;
  otherJob(jobId: string): string;
  readonly mayBePaid: string;
  readonly tooLarge: string;
  caveat(clause: string): string;
  readonly otherProviders: string;
  readonly sameName: string;
  readonly contactDetails: string;
  /** Follows a warning about how a table was read. */
  unannouncedTable(columns: string): string;
};

/** The English texts. */
export const organizerWording: OrganizerWording = {
  recount: "This link already has a result. The new one will appear beside it, and both stay public.",
  ballotRecount:
    "This link already has a count. The recount will appear beside it, and the difference between the two can reveal how someone voted.",
  otherJob: (jobId) =>
    `You've already paid for job ${jobId}, which isn't on the link yet. Its data is different, or no longer on the servers. To publish that job instead of paying again, run the link with its data.`,
  mayBePaid:
    "Your RPC endpoints can't show whether your account has already paid for this link. Only go on if you're sure that it hasn't.",
  tooLarge: "The data is too large for a link, so readers won't see it, and can't fully verify the result.",
  caveat: (clause) => `Readers will be warned that ${clause}.`,
  otherProviders:
    "A provider that didn't found this market may compute the result. Readers who don't trust that provider will be warned.",
  sameName:
    "You've made another link with this name. Publish only one of them: a result on one shows on the other as unreadable.",
  contactDetails:
    "The list seems to have contact details. It stays hidden, but the winners' entries are shown in full.",
  unannouncedTable: (columns) =>
    `The link doesn't say how to read this table. To avoid the warning, use a copy that has only these headings: ${columns}. Or make a new link with this table's columns, and publish that one first.`,
};
