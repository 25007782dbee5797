import { type Address, FatalError, pause } from "@quorate/core/internal";
import { type OpenWork, setLeaving } from "@quorate/service/internal";
import type { Command } from "commander";
import { isAddressEqual } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { findKey } from "../account/key-files.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { createSafeOption } from "../account/safe-option.ts";
import { type Context, createContext } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { endAuthorizations, planEndings } from "./end-authorizations.ts";
import {
  drainBalances,
  emptyAgentKeys,
  type Holdings,
  listBondsOnHold,
  planWithdrawals,
  readBalances,
  withdrawDeposits,
} from "./return-funds.ts";
import { findAgent, stopProcess } from "./running.ts";

export type LeaveOptions = { readonly yes?: boolean; readonly wait: boolean };

/** A provider or data provider that leaves its market. */
export type LeavingServer = Holdings & {
  /** Where its process is recorded. */
  readonly folder: string;
  readonly dataDir: string;
  /** The addresses of its current and former agents. */
  readonly agents: readonly Address[];
  listWork(): Promise<readonly OpenWork[]>;
};

const POLL_MS = 3_000;

/** Registers `leave`, without its action. */
export function leaveCommand(parent: Command): Command {
  return parent
    .command("leave")
    .description("finish open work, then return all tokens and gas to your account")
    .option("--no-wait", "only list open work, if there is any")
    .option("-y, --yes", "don't ask for confirmation")
    .addOption(createSafeOption());
}

/** Stops new work, waits for open work, and returns the funds. Safe to interrupt and rerun. */
export async function leave(typed: Context, server: LeavingServer, options: LeaveOptions): Promise<void> {
  const { home, output, signal } = typed;
  const { role, provider, folder } = server;
  const account = typed.options.account ?? findKey(home, provider);
  const context = createContext({ ...typed.options, ...omitUndefined({ account }) }, output, signal);

  await requireControl(context, server);
  requireYes(context, options);
  const question = `This will take no more work, finish what's open, and return all funds to ${provider}. Continue?`;
  await confirm(context, question, "Nothing was changed.", options);

  // A wrong passphrase fails before the wait.
  const hasSafe = isSafe(home, provider);
  if (!hasSafe) await context.signer();
  setLeaving(server.dataDir, true);

  const work = await awaitWork(context, server, options);
  // A running agent's offers and quotes are promises, which the deposit has to cover.
  const isWorking = work.length > 0 && (await findAgent(folder)) !== undefined;
  const withdraws = !isWorking && !hasSafe;
  const lines: string[] = [];
  const collect = () =>
    withdraws
      ? drainBalances(server, async () => void lines.push(...(await withdrawDeposits(context, server))))
      : readBalances(server);

  // Read after the withdrawal, when no more bonds can be locked.
  let balances = await collect();
  const hasBonds = balances.some(({ locked }) => locked > 0n);
  const needsAgent = isWorking || hasBonds || work.some(({ kind }) => kind === "order");
  if (!needsAgent) {
    await stopProcess(context, folder);
    if (!hasSafe) lines.push(...(await endAuthorizations(context, server)));
    lines.push(...(await emptyAgentKeys(context, server)));
    // A lagging endpoint has now caught up with the agent's last transaction.
    balances = await collect();
  }

  const onHold = (await listBondsOnHold(server)).filter(({ until }) => until !== undefined);
  const open = needsAgent ? work : [];
  const locked = balances.filter((each) => each.locked > 0n).map(({ token, locked: amount }) => ({ token, amount }));
  const available = withdraws ? balances.filter(({ free }) => free > 0n) : [];
  const isDone = !needsAgent && onHold.length + locked.length + available.length === 0;
  lines.push(
    ...available.map(({ token, free }) => `Still in the market: ${token.format(free)}.`),
    ...locked.map(({ token, amount }) => `Still locked: ${token.format(amount)} in bonds, until their work has ended.`),
    ...open.map((each) => `Still open: ${describeWork(each)}.`),
    ...onHold.map(({ token, amount, until }) => `On hold: ${token.format(amount)}${formatUntil(until)}.`),
  );
  if (needsAgent && (await findAgent(folder)) === undefined)
    lines.push(`The agent keeps its gas. Start it now, so that it can finish: ${typed.next(`${role} start`)}`);
  if (!isDone) lines.push(`Afterward, collect the rest: ${typed.next(`${role} leave`)}`);

  const steps = hasSafe && !isWorking ? [...(await planWithdrawals(server))] : [];
  if (hasSafe && !needsAgent) steps.push(...(await planEndings(server)));
  const result = {
    left: isDone && steps.length === 0,
    open,
    locked: locked.map(({ token, amount }) => ({ token: token.address, amount })),
    onHold: onHold.map(({ token, amount, until }) => ({ token: token.address, amount, until })),
  };
  if (steps.length > 0)
    return await writeSafeFile(context, provider, `${role} leave`, steps, { result, next: lines.join("\n") });

  const farewell = isDone ? "You've left, and nothing is locked." : "You take no new work.";
  output.result(result, [...lines, `${farewell} To come back: ${typed.next(`${role} setup`)}`]);
}

async function requireControl(context: Context, { provider, dataDir }: LeavingServer): Promise<void> {
  if (!isAddressEqual(context.address(), provider))
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The chosen key is ${context.address()}, the provider is ${provider}. Name the provider's key with --account.`,
    );

  const { readLink } = await import("@quorate/cluster/internal");
  if (readLink(dataDir) !== undefined)
    throw new FatalError(
      "USAGE_COMMAND_LINE",
      "The agent's data is in PostgreSQL, so a standby could keep taking work. Nothing was changed. " +
        `Stop every agent, run ${context.next("migrate --to sqlite")}, start this one, and leave again.`,
    );
}

/** Waits while a running agent has work, and returns what's left. */
async function awaitWork(
  { output, signal }: Context,
  server: LeavingServer,
  { wait }: LeaveOptions,
): Promise<readonly OpenWork[]> {
  const announced = new Set<string>();
  for (;;) {
    const work = await server.listWork();
    if (!wait || work.length === 0 || (await findAgent(server.folder)) === undefined) return work;

    for (const text of work.map(describeWork)) {
      if (!announced.has(text)) output.step(`waiting for ${text}`);
      announced.add(text);
    }
    await pause(POLL_MS, signal);
  }
}

function describeWork({ kind, id, until }: OpenWork): string {
  return `${kind} ${id}${formatUntil(until)}`;
}

function formatUntil(until: number | undefined): string {
  return until === undefined ? "" : `, until ${new Date(until * 1_000).toISOString()} at the latest`;
}
