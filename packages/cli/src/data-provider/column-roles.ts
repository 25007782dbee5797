import { FatalError, readNumber } from "@quorate/core";
import type { ImportInspection, ImportMapping } from "@quorate/domain";
import type { Command } from "commander";
import { askTerminal } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";

type Roles = NonNullable<ImportMapping["columns"]>;
type Doubt = NonNullable<ImportInspection["columnDoubts"]>[number];

const PLAIN_ROLES = {
  lastDay: "last-day",
  rehireDate: "rehire-date",
  ignoreColumn: "ignore",
  confirmAmounts: "confirmed",
} as const;

/** Options that say what a column means. */
export type RoleOptions = {
  readonly [O in keyof typeof PLAIN_ROLES | "current" | "former" | "timesFor"]?: readonly string[];
};

/** Adds the options that say what a column means. */
export function withRoleOptions(command: Command): Command {
  return command
    .option("--last-day <name...>", "column of last days, which end records")
    .option("--rehire-date <name...>", "column of days on which people came back")
    .option("--current <name=value...>", "status of people who are still there, such as Status=Active")
    .option("--former <name=value...>", "status of people who have left, such as Status=Terminated")
    .option("--times-for <name=value...>", "multiplier by pay period, such as Basis=Monthly:12 Basis=Annual:1")
    .option("--ignore-column <name...>", "column that has no bearing on the records")
    .option("--confirm-amounts <name...>", "column whose amounts and multiplier are right, whatever its name says");
}

/** Adds the roles that options give to the saved ones. */
export function addRoles(saved: Roles | undefined, options: RoleOptions): Roles | undefined {
  const roles = new Map(Object.entries(saved ?? {}));
  const getLabels = (column: string): Exclude<Roles[string], string> => {
    const role = roles.get(column);
    return typeof role === "object" ? role : {};
  };

  for (const [option, role] of Object.entries(PLAIN_ROLES))
    for (const column of options[option as keyof RoleOptions] ?? []) roles.set(column, role);

  for (const option of ["current", "former"] as const)
    for (const typed of options[option] ?? []) {
      const [, column, label = ""] = /^(.+?)=(.*)$/s.exec(typed) ?? [];
      if (column === undefined)
        throw new FatalError("USAGE_FORMAT", `--${option} ${typed} isn't valid. Write COLUMN=VALUE.`);

      const { current = [], former = [] } = getLabels(column);
      const isOther = (other: string): boolean => other.toLowerCase() !== label.toLowerCase();
      const role = { current: current.filter(isOther), former: former.filter(isOther) };
      role[option].push(label);
      roles.set(column, role);
    }

  for (const typed of options.timesFor ?? []) {
    const [, column, label = "", factor = ""] = /^(.+?)=(.*):(.+)$/s.exec(typed) ?? [];
    const times = parseFactor(factor);
    if (column === undefined || times === undefined)
      throw new FatalError("USAGE_FORMAT", `--times-for ${typed} isn't valid. Write it like Basis=Monthly:12.`);
    roles.set(column, { times: { ...getLabels(column).times, [label.toLowerCase()]: times } });
  }

  return roles.size === 0 ? saved : Object.fromEntries(roles);
}

/** Asks what a column means, and returns the answer as options. */
export async function askRole({ output, signal }: Context, doubt: Doubt): Promise<RoleOptions> {
  const { kind, column, labels } = doubt;
  const askNumber = async <T>(parse: (typed: string) => T | undefined): Promise<T> => {
    for (;;) {
      const answer = parse(await askTerminal({ input: process.stdin, output: process.stderr }, "Number: ", signal));
      if (answer !== undefined) return answer;
    }
  };
  const choose = <K extends string>(question: string, choices: Readonly<Record<K, string>>): Promise<K> => {
    output.step(question);
    for (const [n, meaning] of Object.values(choices).entries()) output.step(`  ${n + 1}: ${meaning}`);
    return askNumber((typed) => Object.keys(choices)[Number(typed) - 1] as K | undefined);
  };

  if (kind === "amounts") {
    const choice = await choose(describeDoubt(doubt), { stop: "stop", go: "the amounts and the multiplier are right" });
    if (choice === "go") return { confirmAmounts: [column] };
    throw new FatalError("USAGE_CONFIRM", "Nothing was stored. Change the column or the multiplier.");
  }

  if (kind === "currency") {
    const choice = await choose(describeDoubt(doubt), { stop: "stop", go: "it isn't about the amounts, so ignore it" });
    if (choice === "go") return { ignoreColumn: [column] };
    throw new FatalError("USAGE_CONFIRM", "Nothing was stored. Convert or remove the rows in other currencies.");
  }

  const question = `${describeDoubt(doubt)} What does it hold?`;
  const ignoreColumn = "something else, so ignore it";
  if (kind === "first-day") return { [await choose(question, { rehireDate: "first days", ignoreColumn })]: [column] };
  if (kind === "last-day" || kind === "rehire-date")
    return { [await choose(question, { lastDay: "last days", rehireDate: "rehire dates", ignoreColumn })]: [column] };

  const choice = await choose(question, {
    status: "whether people have left",
    period: "the period that each amount is for",
    ignoreColumn,
  });
  if (choice === "ignoreColumn") return { ignoreColumn: [column] };

  const answers: Record<"current" | "former" | "timesFor", string[]> = { current: [], former: [], timesFor: [] };
  for (const label of labels) {
    if (choice === "status") {
      const status = await choose(`People with ${showLabel(label)}`, {
        current: "are still there",
        former: "have left",
      });
      answers[status].push(`${column}=${label}`);
    } else {
      output.step(`What's the multiplier for ${showLabel(label)}? 12 turns monthly pay into yearly pay.`);
      answers.timesFor.push(`${column}=${label}:${await askNumber(parseFactor)}`);
    }
  }
  return answers;
}

/** Describes a doubt with the column's values, for the operator's terminal only. */
export function describeDoubt({ column, why, line, labels }: Doubt): string {
  return `The column "${column}" ${why} (${labels.length === 0 ? `line ${line}` : labels.map(showLabel).join(", ")}).`;
}

function showLabel(label: string): string {
  return label === "" ? "an empty cell" : JSON.stringify(label);
}

function parseFactor(typed: string): number | undefined {
  const { value, problem } = readNumber(typed);
  return problem === undefined && Number(value) > 0 ? Number(value) : undefined;
}
