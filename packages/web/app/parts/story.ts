/** The example of the first page: one person, one list, one result that others have to believe. */
export const story = {
  /** A ready program. */
  program: "draw",
  label: "Who wins the three tickets?",
  file: "names.csv",
  names: ["Ada", "Ben", "Chloe", "Dev", "Emi", "Fola", "Gus"],
  settings: {
    seats: "3",
    seed: "fc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587",
    from: "typed by the organizer, not checked: an example",
  },
} as const;

/** The list as the program reads it. */
export const storyTable: string = `name\n${story.names.join("\n")}\n`;
