import { existsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { nodeTransport } from "@quorate/chain";
import { type Address, FatalError, type Hex, jobIdOf, type Request, type Requirements } from "@quorate/core";
import { supports } from "@quorate/sandbox";
import { checkHost } from "@quorate/sandbox/node";
import { type OutboxOutlook, readGasCosts, readOutbox } from "@quorate/service";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient } from "viem";
import { createChainReader } from "./chain-reader.ts";
import { type EarningsOfWeek, earningSteps, sumEarnings } from "./earnings.ts";
import { type Explanation, explainJob } from "./explain.ts";
import { decodeEntry } from "./journal-entry.ts";
import { judgeRequest } from "./judge-request.ts";
import { findStaticProblem, type WouldTake } from "./offer-desk.ts";
import { parseConfig } from "./read-config.ts";
import { replay } from "./reduce.ts";
import { collectRequestFacts } from "./request-facts.ts";
import { type AgentState, emptyState } from "./state.ts";

/** A job in an agent's journal. */
export type KnownJob = {
  readonly jobId: Hex;
  /** Last step of the journal, see `journalSteps`. */
  readonly lastStep: string;
  /** False when nothing is left to do; what was computed is kept for a while after the settlement. */
  readonly isOpen: boolean;
  /** Paid, or not: over for everybody. */
  readonly isSettled: boolean;
};

/**
 * The story of a job from the journal of an agent, which may be running: nothing is locked or changed.
 *
 * @param dataDir Folder of the agent.
 * @param provider Account that the agent works for.
 * @param format How amounts are written; in base units unless told.
 * @returns Undefined when the journal does not know the job.
 * @throws FatalError `JOURNAL_MISSING` when no agent ever ran on the folder.
 */
export function readExplanation(
  dataDir: string,
  provider: Address,
  jobId: Hex,
  format?: (amount: bigint) => string,
): Explanation | undefined {
  return withJournal(dataDir, (db) => {
    const rows = db.prepare("SELECT body FROM journal WHERE job_id = ? ORDER BY seq").all(jobId.toLowerCase());
    return explainJob(
      provider,
      rows.map(({ body }) => decodeEntry(body as string)),
      format,
    );
  });
}

/**
 * Jobs in the journal of an agent, which may be running, newest first.
 *
 * @param dataDir Folder of the agent.
 * @param limit Most jobs.
 * @throws FatalError `JOURNAL_MISSING` when no agent ever ran on the folder.
 */
export function listKnownJobs(dataDir: string, limit = 100): readonly KnownJob[] {
  return withJournal(dataDir, (db) =>
    db
      .prepare(`
        SELECT job_id, step, EXISTS (SELECT 1 FROM open_job WHERE open_job.job_id = journal.job_id) AS is_open,
          EXISTS (SELECT 1 FROM journal AS own WHERE own.job_id = journal.job_id AND own.step = 'chain-fact/JobSettled') AS is_settled
        FROM journal WHERE seq IN (SELECT max(seq) FROM journal GROUP BY job_id) ORDER BY seq DESC LIMIT ?`)
      .all(limit)
      .map((row) => ({
        jobId: row.job_id as Hex,
        lastStep: row.step as string,
        isOpen: row.is_open === 1,
        isSettled: row.is_settled === 1,
      })),
  );
}

/**
 * Calls that an agent waits for, and the gas that the last day took; the agent may be running.
 *
 * @param dataDir Folder of the agent.
 * @throws FatalError `JOURNAL_MISSING` when no agent ever ran on the folder.
 */
export function readPendingCalls(dataDir: string): OutboxOutlook {
  return withJournal(dataDir, (db) => readOutbox(db, Date.now()));
}

/**
 * What a provider earned and paid with the agent on a folder, by week; the agent may be running.
 *
 * @param dataDir Folder of the agent.
 * @param accounts The provider, and the agent's key.
 * @throws FatalError `JOURNAL_MISSING` when no agent ever ran on the folder.
 */
export function readEarnings(dataDir: string, accounts: Parameters<typeof sumEarnings>[2]): readonly EarningsOfWeek[] {
  return withJournal(dataDir, (db) => {
    const steps = earningSteps.map(() => "?").join(", ");
    const rows = db.prepare(`SELECT body FROM journal WHERE step IN (${steps}) ORDER BY seq`).all(...earningSteps);
    return sumEarnings(
      rows.map(({ body }) => decodeEntry(body as string)),
      readGasCosts(db),
      accounts,
    );
  });
}

/** Jobs that an agent has under way; none where no agent ever ran. */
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
    return read(db);
  } finally {
    db.close();
  }
}

/**
 * What an agent with this configuration would do with a request, asked of chain and relays once, without the agent.
 * What it has offered and computes now is read from its journal.
 *
 * @param config Configuration, as `runAgent` takes it.
 * @param account Address of the agent's key, or the provider's own.
 * @param asked The request with its requirements document.
 * @param signal Ends the asking.
 * @param format Writes an amount of the request's token in the reasons; in base units unless told.
 * @throws FatalError `AGENT_CONFIG`; `POLICY_INVALID`, `POLICY_MISSING` for the policy's file.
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
  } = await parseConfig(config);
  const invalid = findStaticProblem(request, requirements);
  if (invalid !== undefined) return { takes: false, reasons: [invalid] };
  const domain = { chainId, market };
  const clients = rpcUrls.map((url) => createPublicClient({ transport: nodeTransport(url, { limits }) }));
  const block = await (clients[0] as (typeof clients)[number]).getBlock();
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
  const judgement = judgeRequest(policy, request, requirements, facts, format);
  const { price, expiry = 0 } = state.jobs.get(jobIdOf(request, domain))?.offer ?? {};
  const out = price === undefined || expiry <= now || facts.wasOpened ? {} : { offer: { price, expiry } };
  if (!judgement.takes) return { takes: false, reasons: judgement.reasons, ...out };
  try {
    await checkHost({ isolation });
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return {
      takes: false,
      reasons: [{ code: "ENGINE_NOT_OFFERED", message: `programs cannot run here: ${message}` }],
      ...out,
    };
  }
  return { takes: true, price: judgement.price, reasons: judgement.reasons, ...out };
}
