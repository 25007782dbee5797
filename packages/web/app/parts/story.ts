/** A ready program with example data, which a link can open. */
export type Story = {
  readonly program: string;
  readonly label: string;
  readonly file: string;
  readonly table: string;
  readonly settings: Readonly<Record<string, string>>;
};

/** What each team has collected, day by day. */
export const collections: readonly (readonly [team: string, amount: number])[] = [
  ["North", 140],
  ["South", 185],
  ["East", 95],
  ["North", 120],
  ["East", 170],
  ["South", 70],
];

/** The home page's example. It has no settings and no random number, so its certificate needs no caveat. */
export const story: Story = {
  program: "totals",
  label: "How much did each team raise?",
  file: "collected.csv",
  table: `group,amount\n${collections.join("\n")}\n`,
  settings: {},
};

/** The examples that links can ask for. */
export const stories: readonly Story[] = [
  story,
  {
    program: "draw",
    label: "Who wins the three tickets?",
    file: "names.csv",
    table: "name\nAda\nBen\nChloe\nDev\nEmi\nFola\nGus\n",
    settings: {
      seats: "3",
      seed: "fc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587",
      from: "typed by the organizer, not checked: an example",
    },
  },
];
