// The installed package on the oldest supported Node: the README, the tutorials, and every requester command.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { minVersion } from "semver";
import { createProgram, getRequiredPart } from "../../../packages/cli/src/program.ts";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";
import { readExample, readMarketArguments, readTutorial } from "../support/examples.ts";
import { freePorts } from "../support/free-ports.ts";
import { createUser } from "../support/user.ts";
import { runCeremony } from "./ceremony.ts";
import { launchAndJoin } from "./launch.ts";
import { runBackend, runConsumer, runLender } from "./projects.ts";
import { deployMarket, manageAccounts, orderJob, runBatches, runJobInSteps, writePrograms } from "./scenarios.ts";
import { openTerminal, readHistory, type Terminal } from "./terminal.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;

const VERIFIED_ANSWER =
  /^(True|False): (annual income is at least 100[^\n]*)\n.*^\1\nThe receipt is good(?:\. Yes:|, and its answer is no\. No: it is not true that) \2\. As registered by/ms;

/** The commands that need no other Node, except those that install an operator's service. */
function listRequesterCommands(command: Command, path: readonly string[] = []): readonly string[] {
  if (command.commands.length > 0)
    return command.commands.flatMap((child) => listRequesterCommands(child, [...path, child.name()]));

  const [group = "", name = ""] = path;
  return getRequiredPart(group, name) === undefined && name !== "install" ? [path.join(" ")] : [];
}

const parseWinners = (json: string): string[] => JSON.parse(json).winners.map(({ name }: { name: string }) => name);

async function followJobGuides({ run, read }: Terminal): Promise<void> {
  const printed = await run(readTutorial("first-job"));
  assert.match(printed, /^Accepted by [23] of 3 providers .* as the result of Fair draw/m);
  assert.match(printed, /^North: 160\nSouth: 80$/m);

  const winners = parseWinners(read("winners.json"));
  const entrants = read("names.csv").split("\n").slice(1);
  assert.equal(new Set(winners).size, 3);
  for (const name of winners) assert.ok(entrants.includes(name), name);

  // The README announces the same list under the same name.
  assert.deepEqual(parseWinners(await run(readExample("job"))), winners);
}

async function followQueryGuides({ run }: Terminal): Promise<void> {
  assert.match(await run(readExample("question")), /^True: annual income is at least 100.*\nThe proof is verified/m);

  const tutorial = readTutorial("first-query");
  const [enroll] = /^quorate subject enroll .*\n/m.exec(tutorial) ?? assert.fail(tutorial);
  const more = 'quorate query status\nquorate subject audit\nquorate subject key "$(visitor provider)"';
  assert.match(await run(tutorial + more), VERIFIED_ANSWER);

  // The only code is used, so the data provider doesn't take a new key.
  const replace = `${tutorial.slice(0, tutorial.indexOf(enroll))}! ${enroll.trim()} --new-key 2>&1`;
  assert.match(await run(replace), /^CANNOT_ANSWER/m);
  const home = "--home .quorate/devnet/requester --passphrase-file .quorate/devnet/requester/passphrase";
  const { pending } = JSON.parse(await run(`quorate subject recovery-keys ${home} --json`));
  assert.match(await run(`! quorate subject recover ${home} <<< ${pending} 2>&1`), /^CANNOT_ANSWER/m);
}

test("the installed package on the oldest supported Node", { concurrency: 4 }, async (t) => {
  const user = await createUser();
  t.after(() => user.stop());
  const terminal = openTerminal(user);
  assert.equal(await terminal.run("node --version"), `v${minVersion(readManifest(root).engines?.node ?? "")}\n`);

  await terminal.start([...readMarketArguments(), "--port", String(await freePorts(6))]).waitFor(/the market stays up/);
  const file = join(user.folder, ".quorate", "devnet", "network.json");
  const market = { ...JSON.parse(readFileSync(file, "utf8")), file };

  // Scenarios mostly wait for blocks, so they run side by side.
  await Promise.all([
    t.test("creates the consumer, for Hardhat and Foundry", () => runConsumer(user, market.rpc[0])),
    t.test("runs the jobs of the tutorial and the README", () => followJobGuides(terminal)),
    t.test("runs the queries of the README and the tutorial", () => followQueryGuides(terminal)),
    t.test("makes keys in a ceremony of three, and deploys them", () => runCeremony(user, market)),
    t.test("creates the lender's site, where the guides' imports resolve", () => runLender(user)),
    t.test("creates the backend", () => runBackend(user)),
    t.test("runs a job step by step", () => runJobInSteps(openTerminal(user, "steps"), market)),
    t.test("runs a batch and a recurring job", () => runBatches(openTerminal(user, "batches"), market)),
    t.test("follows a contract's order", () => orderJob(openTerminal(user, "orders"), market)),
    t.test("deploys a market and starts its relay", () => deployMarket(openTerminal(user, "deploy"), market)),
    t.test("launches a market, and joins it", () =>
      launchAndJoin(openTerminal(user, "host"), openTerminal(user, "member"), market.rpc[0]),
    ),
    t.test("builds and publishes programs", () => writePrograms(openTerminal(user, "programs"), market)),
    t.test("manages keys, funds and trust", () => manageAccounts(openTerminal(user, "accounts"), market)),
  ]);

  const history = readHistory(user);
  const commands = listRequesterCommands(await createProgram(() => {}));
  const missed = commands.filter((command) => !history.some((line) => `${line} `.startsWith(`${command} `)));
  assert.ok(commands.includes("job run"));
  assert.deepEqual(missed, [], `No scenario ran: ${missed.join(", ")}`);
});
