// Which commands the help lists, and under which heading. The others work alike, and `--help --all` lists them.
import { type Command, Help } from "commander";

/** Every top-level entry, by the role that uses it. */
const ROLES: Readonly<Record<string, string>> = {
  "Get started": "devnet join create",
  "Run jobs": "job program check package order",
  "Ask zero-knowledge queries": "query subject",
  "Offer a service": "provider data-provider worker",
  "Run a market": "launch serve network ceremony compose relay migrate",
  "Keys and settings": "account trust backup restore completion",
};

/** What each group lists by default, in order. A group that isn't here lists everything. */
const LISTED: Readonly<Record<string, string>> = {
  quorate:
    "devnet join create job program check query provider data-provider launch serve network account trust backup",
  job: "run preview map repeat list resume cancel certify",
  program: "list show",
  query: "check status verify",
  provider: "start status earnings leave",
  "data-provider": "import codes start status",
  network: "list use check admit vote",
  account: "new import show withdraw",
  trust: "show allow deny",
};

const START = `Start here:
  quorate devnet start            try it on a local market, with test money
  quorate join LINK               join a market, to use it or to earn in it
  quorate job run PROGRAM         run a program on several providers
  quorate check CERTIFICATE       verify someone else's result`;

/** Groups the top-level help by role. Unless `showsAll` is set, it and the groups list only the usual commands. */
export function layOutCommands(program: Command, showsAll: boolean): void {
  for (const [role, names] of Object.entries(ROLES))
    for (const command of findCommands(program, names)) command.helpGroup(`${role}:`);

  for (const group of [program, ...program.commands]) {
    const names = LISTED[group.name()];
    if (names === undefined) continue;

    const all = group === program ? findCommands(program, Object.values(ROLES).join(" ")) : [...group.commands];
    listCommands(group, showsAll ? all : findCommands(group, names));
  }
}

function findCommands(group: Command, names: string): Command[] {
  return names.split(" ").flatMap((name) => group.commands.filter((command) => command.name() === name));
}

function listCommands(group: Command, listed: Command[]): void {
  const isRoot = group.parent === null;
  const path = isRoot ? "quorate" : `quorate ${group.name()}`;
  const more = listed.length < group.commands.length ? [`More commands: ${path} --help --all`] : [];

  group.configureHelp({
    ...group.configureHelp(),
    // Only the printed list is shortened, so a typo still gets suggestions from all commands.
    formatHelp(_, helper) {
      helper.visibleCommands = () => listed;
      helper.groupItems = (_all, visible, getHeading) => Help.prototype.groupItems(visible, visible, getHeading);

      const sections = Help.prototype.formatHelp.call(helper, group, helper).trimEnd().split("\n\n");
      const options = sections.filter((section) => /^(Global )?Options:/.test(section));
      const [usage, description, ...commands] = sections.filter((section) => !options.includes(section));
      return `${[usage, description, ...(isRoot ? [START] : []), ...commands, ...more, ...options].join("\n\n")}\n`;
    },
  });
}
