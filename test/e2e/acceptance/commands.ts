// Every requester command has to run with the installed package, in the tutorials' test or in the acceptance test.
import assert from "node:assert/strict";
import { createProgram, getRequiredPart } from "../../../packages/cli/src/program.ts";
import { readExample, readQuerySteps, readTutorial } from "../support/examples.ts";
import type { User } from "../support/user.ts";
import { readHistory } from "./terminal.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;
type Suite = "tutorials" | "acceptance";

/** What the tutorials' test runs besides the commands on their pages. */
const TUTORIAL_EXTRAS = [
  "query checks",
  "query finish",
  "query cancel",
  "query erase",
  "query status",
  "subject audit",
  "subject key",
  "subject recovery-keys",
  "subject recover",
];

const SERVER_GROUPS = ["data-provider", "migrate", "relay", "serve"];

/** The commands that need no other Node, except those that run a server or install its service. */
function listRequesterCommands(command: Command, path: readonly string[] = []): readonly string[] {
  if (command.commands.length > 0)
    return command.commands.flatMap((child) => listRequesterCommands(child, [...path, child.name()]));

  const [group = "", name = ""] = path;
  const isOperators = SERVER_GROUPS.includes(group) || name === "install";
  return getRequiredPart(group, name) === undefined && !isOperators ? [path.join(" ")] : [];
}

function getSuite(command: string): Suite {
  const pages = [readTutorial("first-job"), readQuerySteps(), readExample("job"), readExample("question")];
  const isShown = new RegExp(`quorate ${command}(?![\\w-])`).test(pages.join(""));
  return isShown || TUTORIAL_EXTRAS.includes(command) ? "tutorials" : "acceptance";
}

/** Asserts that the user ran all of a suite's commands. */
export async function assertCommandsRan(user: User, suite: Suite): Promise<void> {
  const all = listRequesterCommands(await createProgram(() => {}));
  assert.ok(all.includes("job run"));

  const history = readHistory(user);
  const commands = all.filter((command) => getSuite(command) === suite);
  const missed = commands.filter((command) => !history.some((line) => `${line} `.startsWith(`${command} `)));
  assert.deepEqual(missed, [], `No scenario ran: ${missed.join(", ")}`);
}
