// The installed package on the oldest supported Node: every requester command that the tutorials leave out.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runCeremony } from "./ceremony.ts";
import { assertCommandsRan } from "./commands.ts";
import { installAndStartMarket } from "./install.ts";
import { launchAndJoin } from "./launch.ts";
import { runMcpServer } from "./mcp.ts";
import { runBackend, runConsumer, runLender } from "./projects.ts";
import {
  countByLink,
  deployMarket,
  manageAccounts,
  orderJob,
  runBatches,
  runJobInSteps,
  runProject,
  writePrograms,
} from "./scenarios.ts";
import { openTerminal } from "./terminal.ts";

test("the installed package on the oldest supported Node", { concurrency: 4 }, async (t) => {
  const user = await installAndStartMarket(t);
  const file = join(user.folder, ".quorate", "devnet", "network.json");
  const market = { ...JSON.parse(readFileSync(file, "utf8")), file };

  // Scenarios mostly wait for blocks, so they run side by side.
  await Promise.all([
    t.test("creates the consumer, for Hardhat and Foundry", () => runConsumer(user, market.rpc[0])),
    t.test("makes keys in a ceremony of three, and deploys them", () => runCeremony(user, market)),
    t.test("creates the lender's site, where the guides' imports resolve", () => runLender(user)),
    t.test("creates the backend", () => runBackend(user)),
    t.test("creates the MCP server, which keeps to its daily budget", () => runMcpServer(user)),
    t.test("runs a job step by step", () => runJobInSteps(openTerminal(user, "steps"), market)),
    t.test("counts an election by its link", () => countByLink(openTerminal(user, "link"), market)),
    t.test("runs a batch and a recurring job", () => runBatches(openTerminal(user, "batches"), market)),
    t.test("runs a project", () => runProject(openTerminal(user, "project"), market)),
    t.test("follows a contract's order", () => orderJob(openTerminal(user, "orders"), market)),
    t.test("deploys a market and starts its relay", () => deployMarket(openTerminal(user, "deploy"), market)),
    t.test("launches a market, and joins it", () =>
      launchAndJoin(openTerminal(user, "host"), openTerminal(user, "member"), market.rpc[0]),
    ),
    t.test("builds and publishes programs", () => writePrograms(openTerminal(user, "programs"), market)),
    t.test("manages keys, funds and trust", () => manageAccounts(openTerminal(user, "accounts"), market)),
  ]);

  await assertCommandsRan(user, "acceptance");
});
