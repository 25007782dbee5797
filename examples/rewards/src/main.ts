import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { BaseError } from "viem";
import { deployOnce } from "./deploy.ts";
import { returnFunds } from "./money.ts";
import { readNonce } from "./payment.ts";
import { openProject, type Project } from "./project.ts";
import { takeSteps } from "./steps.ts";

const PENDING_TIMEOUT_S = 180;

try {
  await main();
} catch (error) {
  // The full message of an RPC error has the endpoint's URL, which can contain an API key.
  const reverted = error instanceof BaseError ? error.metaMessages?.filter((line) => line.startsWith("Error:")) : [];
  console.error(error instanceof BaseError ? error.shortMessage : (error as Error).message, ...(reverted ?? []));
  process.exitCode = 1;
}

async function main(): Promise<void> {
  const flag = { type: "boolean", default: false } as const;
  const { values } = parseArgs({ options: { review: flag, correct: flag, object: flag, "return-funds": flag } });
  if (Object.values(values).filter(Boolean).length > 1) throw new Error("Give only one option.");

  const project = await openProject(values.review);

  // It's released when the process ends.
  const unlock = await project.quorate.client.runStore.lock("rewards");
  if (unlock === undefined) throw new Error("This command is already running with this key.");

  try {
    await waitForPendingTransactions(project);
    const payout = await deployOnce(project);
    if (values["return-funds"]) await returnFunds(payout);
    else if (!(await takeSteps(payout, values))) process.exitCode = 2;
  } finally {
    await unlock();
  }
}

/** An interrupted command may have sent a step that the chain doesn't show yet. */
async function waitForPendingTransactions(project: Project): Promise<void> {
  for (let seconds = 0; seconds < PENDING_TIMEOUT_S; seconds++) {
    if ((await readNonce(project, "pending")) <= (await readNonce(project))) return;
    await sleep(1_000);
  }
  console.warn(
    `Warning: an earlier transaction of ${project.quorate.address} is still pending, and later ones wait for it.`,
  );
}
