import { existsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { rpcEndpoints, rpcTransport } from "@quorate/chain/internal";
import { type Address, FatalError, type Hex, jobIdOf, type Request, type Requirements } from "@quorate/core/internal";
import { supports } from "@quorate/sandbox/internal";
import { checkHost } from "@quorate/sandbox/internal/node";
import type { PlacedOrder } from "@quorate/sdk/orders";
import {
  type GasCost,
  isLeaving,
  type OpenWork,
  type OutboxOutlook,
  readGasCosts,
  readOutbox,
} from "@quorate/service/internal";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient } from "viem";
import { readDiskSpace } from "../capacity/disk.ts";
import { getOfferHolding, listHoldings } from "../capacity/holdings.ts";
import { getCapacity, judgeShares } from "../capacity/shares.ts";
import { parseConfig } from "../config/read-config.ts";
import { decodeEntry } from "../journal/journal-entry.ts";
import { countJobs, type JobCounts, type KnownJob, selectKnownJobs } from "../journal/known-jobs.ts";
import { createJobReader } from "../journal/past-jobs.ts";
import { readIncome } from "../journal/read-income.ts";
import { replay } from "../journal/reduce.ts";
import { type AgentState, emptyState } from "../journal/state.ts";
import { readStoredBytes } from "../journal/stored-bytes.ts";
import {
  type DailyIncome,
  type EarningAccounts,
  type EarningsOfWeek,
  listOwnIncome,
  sumEarnings,
} from "../monitoring/earnings.ts";
import { type Explanation, explainJob } from "../monitoring/explain.ts";
import type { RecordSettings } from "../newcomers/known-accounts.ts";
import { findOwnRecord, type OwnRecord } from "../newcomers/own-record.ts";
import { readGasLosses } from "../offers/gas-losses.ts";
import { addObjections, judgeRequest, LEAVING } from "../offers/judge-request.ts";
import { collectRequestFacts } from "../offers/request-facts.ts";
import { findStaticProblem, type WouldTake } from "../offers/request-queue.ts";
import { listKeptOrders } from "../orders/keeper-store.ts";
import { createChainReader } from "./chain-reader.ts";
import { listOpenWork } from "./open-work.ts";

/**
 * Explains a job from an agent's journal, or returns undefined for an unknown job. Safe while the agent is running.
 *
 * @param format Formats amounts. Base units by default.
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function readExplanation(
  dataDir: string,
  provider: Address,
  jobId: Hex,
  format?: (amount: bigint) => string,
): Explanation | undefined {
  const entries = withJournal(dataDir, (db) => createJobReader(db).getEntries(jobId.toLowerCase() as Hex));
  return explainJob(provider, entries, format);
}

/**
 * Lists up to `limit` jobs from an agent's journal, newest first. Safe while the agent is running.
 *
 * @param prefix What their IDs begin with, including `0x`.
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function listKnownJobs(dataDir: string, limit = 100, prefix = "0x"): readonly KnownJob[] {
  return withJournal(dataDir, (db) => selectKnownJobs(db, limit, prefix.toLowerCase()));
}

/**
 * Counts all jobs in an agent's journal. Safe while the agent is running.
 *
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function countKnownJobs(dataDir: string): JobCounts {
  return withJournal(dataDir, countJobs);
}

/**
 * Reads the track record that a provider has earned as a newcomer. Safe while the agent is running.
 *
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function readOwnRecord(dataDir: string, settings: RecordSettings): OwnRecord {
  return withJournal(dataDir, (db) => findOwnRecord(db, settings));
}

/**
 * Reads an agent's pending calls and its gas usage in the last day. Safe while the agent is running.
 *
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function readPendingCalls(dataDir: string): OutboxOutlook {
  return withJournal(dataDir, (db) => readOutbox(db, Date.now()));
}

/**
 * Reads a provider's weekly income and costs from an agent's data folder. Safe while the agent is running.
 *
 * @throws FatalError `JOURNAL_MISSING` if no agent has run in this folder.
 */
export function readEarnings(dataDir: string, accounts: Parameters<typeof sumEarnings>[2]): readonly EarningsOfWeek[] {
  return withJournal(dataDir, (db) =>
    sumEarnings(readIncome(db, 0), readGasCosts(db), { formerAgents: listSigners(db), ...accounts }),
  );
}

/** Reads a provider's income from a day on, given its start in Unix seconds. */
export function readIncomeSince(dataDir: string, accounts: EarningAccounts, since: number): readonly DailyIncome[] {
  return withJournal(dataDir, (db) =>
    listOwnIncome(readIncome(db, since), { formerAgents: listSigners(db), ...accounts }),
  );
}

/** Reads what an agent's transactions cost. */
export function readAgentGasCosts(dataDir: string): readonly GasCost[] {
  return withJournal(dataDir, readGasCosts);
}

/** Lists every key that has sent transactions from a data folder. Safe while the agent is running. */
export function readAgentAddresses(dataDir: string): readonly Address[] {
  return existsSync(join(dataDir, "agent.db")) ? withJournal(dataDir, listSigners) : [];
}

function listSigners(db: DatabaseSync): readonly Address[] {
  if (!hasTable(db, "outbox_item")) return [];
  const rows = db.prepare("SELECT DISTINCT signer FROM outbox_item").all();
  return rows.map(({ signer }) => signer as Address);
}

function hasTable(db: DatabaseSync, name: string): boolean {
  return db.prepare("SELECT 1 FROM sqlite_master WHERE name = ?").get(name) !== undefined;
}

/**
 * Lists the offers, jobs and orders that an agent still has to see through. Safe while the agent is running.
 *
 * @param now Chain time in Unix seconds.
 */
export function readOpenWork(dataDir: string, now: number, provider?: Address): readonly OpenWork[] {
  if (!existsSync(join(dataDir, "agent.db"))) return [];

  const rows = withJournal(dataDir, (db) =>
    hasTable(db, "canceled_request")
      ? db.prepare("SELECT job_id FROM open_job CROSS JOIN canceled_request USING (job_id)").all()
      : [],
  );
  const canceled = new Set(rows.map((row) => row.job_id));
  const work = listOpenWork(readState(dataDir), now, provider).filter(
    ({ kind, id }) => kind !== "offer" || !canceled.has(id),
  );
  return [...work, ...readKeptOrders(dataDir).map(({ orderId }): OpenWork => ({ kind: "order", id: orderId }))];
}

/** Lists the orders that an agent is keeping, oldest first. Safe while the agent is running. */
export function readKeptOrders(dataDir: string): readonly PlacedOrder[] {
  return existsSync(join(dataDir, "agent.db")) ? withJournal(dataDir, listKeptOrders) : [];
}

/** Reads an agent's active jobs. There are none if no agent has run here. */
function readState(dataDir: string): AgentState {
  if (!existsSync(join(dataDir, "agent.db"))) return emptyState;
  return withJournal(dataDir, (db) =>
    replay(
      db
        .prepare("SELECT body FROM journal JOIN open_job USING (job_id) ORDER BY seq")
        .all()
        .map(({ body }) => decodeEntry(body as string)),
    ),
  );
}

function withJournal<R>(dataDir: string, read: (db: DatabaseSync) => R): R {
  const file = join(dataDir, "agent.db");
  if (!existsSync(file))
    throw new FatalError(
      "JOURNAL_MISSING",
      `There is no journal in ${dataDir}. Check the folder, or start the agent once.`,
    );
  const db = new DatabaseSync(file, { readOnly: true, timeout: 5000 });
  try {
    // One snapshot, since the agent may move jobs between tables meanwhile.
    db.exec("BEGIN");
    return read(db);
  } finally {
    db.close();
  }
}

/**
 * Evaluates one request as an agent with this configuration would, without starting it. It queries the chain and
 * relays, and reads live offers and running jobs from the journal.
 *
 * @param account The address of the agent's key, or the provider's own.
 * @param format Formats amounts in the reasons. Base units by default.
 * @throws FatalError `AGENT_CONFIG`, or `POLICY_INVALID` or `POLICY_MISSING` for the policy file.
 */
export async function judgeOnce(
  config: unknown,
  account: Address,
  { request, requirements }: { readonly request: Request; readonly requirements: Requirements },
  signal: AbortSignal,
  format?: (amount: bigint) => string,
): Promise<WouldTake> {
  const {
    chainId,
    market,
    provider,
    rpcUrls,
    rpcLimits: limits,
    relays,
    policy,
    dataDir,
    isolation,
    members,
  } = await parseConfig(config);

  const invalid = findStaticProblem(request, requirements);
  if (invalid !== undefined) return { takes: false, reasons: [invalid] };
  if (isLeaving(dataDir)) return { takes: false, reasons: [LEAVING] };

  const domain = { chainId, market };
  const clients = rpcEndpoints(rpcUrls, { limits }).map((transport) => createPublicClient({ transport }));
  const block = await createPublicClient({ transport: rpcTransport(rpcUrls, { limits }) }).getBlock();
  const now = Number(block.timestamp);
  const state = { ...readState(dataDir), horizons: { head: { number: Number(block.number), timestamp: now } } };

  const facts = await collectRequestFacts({
    request,
    requirements,
    state,
    now,
    provider,
    account,
    domain,
    reader: createChainReader(clients, domain, policy.finality.endpoints),
    relays: createRelayClient({ urls: relays, domain, signal }),
    sandbox: { supports },
    known: policy.requesters.allow,
    signal,
  });

  const hasJournal = existsSync(join(dataDir, "agent.db"));
  const gasLosses = hasJournal ? withJournal(dataDir, (db) => readGasLosses(db, now)) : undefined;

  const holder = { policy, provider, members };
  const job = getOfferHolding(holder, { jobId: jobIdOf(request, domain), request, requirements }, now);
  const holdings = listHoldings(holder, state, job);
  const disk = hasJournal ? withJournal(dataDir, (db) => readDiskSpace(db, readStoredBytes(db), holder)) : undefined;

  const { price, expiry = 0 } = state.jobs.get(job.jobId)?.offer ?? {};
  const judgement = addObjections(
    judgeRequest(policy, request, requirements, { ...facts, gasLosses, members }, format),
    judgeShares(job, holdings, getCapacity(policy, job, holdings, facts, disk), { isHeld: now < expiry, format }),
  );
  const liveOffer = price === undefined || expiry <= now || facts.wasOpened ? {} : { offer: { price, expiry } };
  if (!judgement.takes) return { takes: false, reasons: judgement.reasons, ...liveOffer };

  try {
    await checkHost({ isolation });
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return {
      takes: false,
      reasons: [{ code: "ENGINE_NOT_OFFERED", message: `programs cannot run here: ${message}` }],
      ...liveOffer,
    };
  }

  return { takes: true, price: judgement.price, reasons: judgement.reasons, ...liveOffer };
}
