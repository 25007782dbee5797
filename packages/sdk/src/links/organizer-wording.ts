// What an organizer is told besides a verdict's caveats. The web app's build translates this file.

/** The texts about announcing and running a link. */
export type OrganizerWording = {
  readonly sameName: string;
  readonly contactDetails: string;
  /** Follows a warning about how a table was read. */
  unannouncedTable(columns: string): string;
};

/** The English texts. */
export const organizerWording: OrganizerWording = {
  sameName:
    "You've made another link with this name. Publish only one of them: a result on one shows on the other as unreadable.",
  contactDetails:
    "The list seems to have contact details. It stays hidden, but the winners' entries are shown in full.",
  unannouncedTable: (columns) =>
    `The link doesn't say how to read this table. To avoid the warning, use a copy that has only these headings: ${columns}. Or make a new link with this table's columns, and publish that one first.`,
};
