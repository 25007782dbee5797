import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import {
  type Address,
  datasetIdOf,
  FatalError,
  type Hex,
  isQuorateError,
  silentLogger,
  systemClock,
  unixSeconds,
} from "@quorate/core/internal";
import { definitionHash, type IdentityDocument, parseDatasetDefinition } from "@quorate/proofs/internal";
import { encodePublishRoot } from "@quorate/sdk/internal/actions";
import { type KeyAccount, type OpenWork, type Outbox, type OutboxResult, parsePolicy } from "@quorate/service/internal";
import { type AdminCommand, callAdmin } from "./admin.ts";
import {
  type AuditLogEntry,
  type AuditPage,
  collectAuditEntries,
  type RecordView,
  readAuditPage,
  type UnusedConsent,
} from "./audit.ts";
import { type DomainEarnings, listOpenWork, sumEarnings } from "./chain/accounts.ts";
import { createChainReader, isZeroAddress } from "./chain/chain-reader.ts";
import { type DomainConfig, parseDomainConfig } from "./config.ts";
import { bindIdentity, type Dataset, type Identity, readDatasets } from "./context.ts";
import { type ImportMapping, importMappingSchema } from "./import/mapping.ts";
import type { ImportProgress, ImportReport } from "./import/report.ts";
import type { ImportSource } from "./import/rows.ts";
import { openState } from "./open-state.ts";
import {
  applyErasure,
  applyImport,
  applyRegistration,
  applyRename,
  type CodesCommand,
  createCodePage,
  type EraseCommand,
  type Erasure,
  type ImportCommand,
  type IssuedCode,
  type RegisteredSubject,
  type RenameCommand,
  type StateSummary,
  summarizeState,
} from "./operations.ts";
import { createClients, createDomainOutbox, loadAccount, type RunDomainPorts } from "./run-domain.ts";
import type { Withheld } from "./sources/holds.ts";
import { applySettlement, type SettleCommand } from "./sources/settle.ts";
import { createPublications, type Publication } from "./storage/publications.ts";
import { reencryptState } from "./storage/replace-key.ts";
import type { State } from "./storage/state.ts";

/**
 * A data folder and the key that opens it. Importing, registering and reading the audit log or summary are forwarded to
 * a running agent. Everything else requires it to be stopped.
 */
export type StateAccess = {
  /** The data folder. */
  readonly dataDir: string;
  /** The agent's key. */
  readonly account: KeyAccount;
};

async function withOwnState<T>({ dataDir, account }: StateAccess, work: (state: State) => T | Promise<T>): Promise<T> {
  const state = openState(dataDir, account);
  try {
    return await work(state);
  } finally {
    state.close();
  }
}

/** Runs a command on the state, or forwards it to the running agent. */
async function withState<T>(
  access: StateAccess,
  order: AdminCommand,
  parts: unknown,
  work: (state: State) => T | Promise<T>,
  signal?: AbortSignal,
  onProgress?: ImportProgress,
): Promise<T> {
  try {
    return await withOwnState(access, work);
  } catch (error) {
    if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
    return (await callAdmin(access, order, parts, error, signal, onProgress)) as T;
  }
}

/** Settings of {@link initDomain}. */
export type InitDomainOptions = StateAccess &
  Identity & {
    /** Parsed JSON of the dataset's definition. */
    readonly definition: unknown;
  };

/**
 * Creates a data provider's state with a dataset, or adds a dataset to it. The provider then registers the dataset on
 * chain with its definition's hash.
 *
 * @throws FatalError `DATASET_INVALID`, `DOMAIN_MISMATCH`, `ALREADY_RUNNING`, `STATE_KEY_WRONG`.
 */
export async function initDomain(
  options: InitDomainOptions,
): Promise<{ readonly dataset: Hex; readonly definitionHash: Hex }> {
  const definition = parseDatasetDefinition(options.definition);
  const hash = definitionHash(definition);
  const dataset = datasetIdOf(options.provider, hash);
  mkdirSync(options.dataDir, { recursive: true, mode: 0o700 });
  return withOwnState(options, ({ db }) => {
    bindIdentity(db, options);
    db.prepare("INSERT INTO dataset (dataset, definition) VALUES (?, ?) ON CONFLICT DO NOTHING").run(
      dataset,
      JSON.stringify(definition),
    );
    return { dataset, definitionHash: hash };
  });
}

/**
 * Encrypts a stopped agent's state for a new key. Records, budgets and people's own keys stay. Codes, sessions and
 * unused consents end. It's safe to repeat, and changes nothing on chain.
 *
 * @throws FatalError `ALREADY_RUNNING`, or `STATE_KEY_WRONG` if neither key opens the state.
 */
export async function replaceAgentKey({ to, ...access }: StateAccess & { readonly to: KeyAccount }): Promise<void> {
  try {
    await withOwnState(access, (state) => reencryptState(state, access.account, to));
  } catch (error) {
    if (!isQuorateError(error, "STATE_KEY_WRONG")) throw error;
    openState(access.dataDir, to).close();
  }
}

/** Settings of {@link importRecords}. */
export type ImportRecordsOptions = StateAccess &
  Omit<ImportCommand, "mapping"> & {
    /** Parsed JSON of the mapping, or the text of its file, which may have comments. */
    readonly mapping: unknown;
  };

/**
 * Imports records atomically. They can be queried once their subject has enrolled and a root is published.
 *
 * @param signal Aborting imports nothing, unless the first record is stored already. Then all of them are.
 * @throws ImportError `IMPORT_REFUSED` naming rows and rules; FatalError `MAPPING_INVALID`, `SOURCE_UNREADABLE`,
 *   `IMPORT_ENDS_MANY`, `IMPORT_INVALID`, `DATASET_UNKNOWN`, `ALREADY_RUNNING`.
 */
export async function importRecords(
  options: ImportRecordsOptions,
  signal: AbortSignal = new AbortController().signal,
): Promise<ImportReport> {
  const { dataDir, account, onProgress, ...rest } = options;
  const order = { ...rest, source: absolute(rest.source), mapping: parseImportMapping(rest.mapping) };
  const work = (state: State): Promise<ImportReport> => applyImport(state, { ...order, onProgress }, signal);
  return withState({ dataDir, account }, "import-source", order, work, signal, onProgress);
}

/**
 * States what the sources' files don't show yet: that jobs are current, or have ended.
 *
 * @returns Why any of their people still get no answers.
 * @throws FatalError `SUBJECT_UNKNOWN`, `DATASET_UNKNOWN`, `ALREADY_RUNNING`.
 */
export async function settleJobs(
  options: StateAccess & SettleCommand & Pick<DomainConfig, "maxRecordAgeS">,
): Promise<readonly Withheld[]> {
  const { dataset, references, as, maxRecordAgeS } = options;
  const order = { dataset, references, as };
  return withState(options, "settle", order, (state) => applySettlement(state, order, maxRecordAgeS));
}

/** A running agent has another working directory. */
function absolute(source: ImportSource): ImportSource {
  return source.format === "postgres" ? source : { ...source, path: resolve(source.path) };
}

/**
 * Parses a mapping from a JSON value or a file's text.
 *
 * @throws FatalError `MAPPING_INVALID`, or `POLICY_INVALID` with line numbers for text.
 */
export function parseImportMapping(input: unknown): ImportMapping {
  if (typeof input === "string") return parsePolicy(input, "the mapping", importMappingSchema);
  const parsed = importMappingSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || "mapping"}: ${message}`);
  throw new FatalError("MAPPING_INVALID", `The mapping cannot be used: ${issues.join("; ")}.`, {
    docsPath: "operate/import.md",
  });
}

/** Settings of {@link registerSubject}. */
export type RegisterSubjectOptions = StateAccess & {
  /** The provider's identifier for the subject, as used in the records. */
  readonly reference: string;
  /** The identity document that the provider has checked. */
  readonly papers?: IdentityDocument | undefined;
  /** Accepts a renewed or corrected identity document. An enrolled subject enrolls again with the code. */
  readonly correct?: boolean | undefined;
  /** Confirms a new person whose reference resembles another's, such as `E1` and `E-1`. */
  readonly isNew?: boolean | undefined;
  /** How long the code is valid, in seconds. One week by default. */
  readonly codeLifeS?: number | undefined;
};

const WEEK_S = 7 * 86_400;

/**
 * Registers a subject and returns their enrollment code. Calling it again issues a new code, so a subject who lost
 * their key can enroll again and keep their budgets.
 *
 * @throws FatalError `PAPERS_DIFFER`, `PAPERS_INVALID`, `SUBJECT_SIMILAR`, `ALREADY_RUNNING`.
 */
export async function registerSubject(options: RegisterSubjectOptions): Promise<RegisteredSubject> {
  const { reference, papers, correct, isNew, codeLifeS = WEEK_S } = options;
  const order = { reference, papers, correct, isNew, codeLifeS };
  return withState(options, "register", order, (state) => applyRegistration(state, order));
}

/**
 * Creates enrollment codes for everyone who hasn't used the consent page and has no unused, valid code.
 *
 * @param options `all` replaces everyone's code, which signs out the browsers that used one.
 */
export async function* createEnrollmentCodes(
  options: StateAccess & Pick<RegisterSubjectOptions, "codeLifeS"> & { readonly all?: boolean | undefined },
): AsyncIterable<IssuedCode> {
  const { all = false, codeLifeS = WEEK_S } = options;
  let afterId: number | undefined = 0;
  while (afterId !== undefined) {
    const order: CodesCommand = { afterId, all, codeLifeS };
    const page = await withState(options, "codes", order, (state) => createCodePage(state, order));
    for (const { reference, code, expiry } of page) yield { reference, code, expiry };
    afterId = page.at(-1)?.id;
  }
}

/**
 * Corrects a mistyped reference. The subject's records, key and code are unaffected.
 *
 * @throws FatalError `SUBJECT_UNKNOWN`, `SUBJECT_SIMILAR`, `SUBJECT_MISSING`, `ALREADY_RUNNING`.
 */
export async function renameSubject({ reference, to, ...access }: StateAccess & RenameCommand): Promise<void> {
  const order = { reference, to };
  await withState(access, "rename", order, (state) => applyRename(state, order));
}

/**
 * Erases a person under all their references: ID details, keys, and current and replaced values. The audit log keeps
 * the askers, times and outcomes of their queries. Keyed hashes of the person stay in the database, and in the data
 * folder's `erasures.json`. After a restore, pass a copy of that file as `from` to repeat the later erasures.
 *
 * @throws FatalError `SUBJECT_UNKNOWN`, `SUBJECT_BUSY` while a query about them is open, `ERASURES_INVALID`,
 *   `STORE_VERSION_UNKNOWN`, `ALREADY_RUNNING`.
 */
export async function eraseSubject(
  options: StateAccess & EraseCommand,
  signal: AbortSignal = new AbortController().signal,
): Promise<Erasure> {
  const { reference, from, isTrial } = options;
  if (reference !== undefined && from !== undefined)
    throw new TypeError("Nothing was erased. Pass either `reference` or `from`.");

  const order = from === undefined ? { reference, isTrial } : { from: resolve(from), isTrial };
  return withState(options, "erase", order, (state) => applyErasure(state, order, signal), signal);
}

type AuditOptions = StateAccess & {
  readonly reference?: string | undefined;
  readonly since?: number | undefined;
  readonly limit?: number | undefined;
};

/**
 * Reads the audit log, newest first, optionally for one subject or `since` a time in Unix seconds. Without a `limit`,
 * it returns every entry. `withUnused` adds the consents that no asker has used, and `withViews` the times that a
 * record's value was shown.
 */
export function auditLog(
  options: AuditOptions & { readonly withUnused?: true; readonly withViews: true },
): Promise<readonly (AuditLogEntry | UnusedConsent | RecordView)[]>;
/** Reads the queries and the unused consents. */
export function auditLog(
  options: AuditOptions & { readonly withUnused: true },
): Promise<readonly (AuditLogEntry | UnusedConsent)[]>;
/** Reads only the queries. */
export function auditLog(options: AuditOptions): Promise<readonly AuditLogEntry[]>;
export async function auditLog(
  options: AuditOptions & { readonly withUnused?: true; readonly withViews?: true },
): Promise<readonly (AuditLogEntry | UnusedConsent | RecordView)[]> {
  const { reference, since = 0, limit = Number.MAX_SAFE_INTEGER, withUnused, withViews } = options;
  const order = { reference, since, limit, withUnused, withViews };

  // Not `withState`, which would open the state for each page.
  try {
    return await withOwnState(options, (state) => collectAuditEntries(order, (page) => readAuditPage(state, page)));
  } catch (error) {
    if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
    return await collectAuditEntries(
      order,
      (page) => callAdmin(options, "auditPage", page, error) as Promise<AuditPage>,
    );
  }
}

/** Summarizes a data provider's state. A running agent counts expired records with its own `maxRecordAgeS`. */
export async function domainStatus(access: StateAccess & Pick<DomainConfig, "maxRecordAgeS">): Promise<StateSummary> {
  return withState(access, "status", {}, (state) => summarizeState(state, access.maxRecordAgeS));
}

/** Reads a data provider's income and costs by week, oldest first. */
export async function readDomainEarnings(access: StateAccess): Promise<readonly DomainEarnings[]> {
  return withState(access, "earnings", {}, sumEarnings);
}

/** Lists the quotes and questions that a data provider still has to see through. */
export async function readDomainWork(access: StateAccess): Promise<readonly OpenWork[]> {
  return withState(access, "work", {}, listOpenWork);
}

/** A root that {@link publishOnce} published. */
export type PublishedRoot = {
  readonly dataset: Hex;
  readonly root: bigint;
  /** Leaves that changed. */
  readonly changes: number;
  readonly transaction?: Hex | undefined;
};

/**
 * Publishes a root for every changed dataset, and waits until they're mined. Use it while the agent is stopped, since a
 * running agent publishes automatically.
 *
 * @param input The agent's configuration.
 * @param signal Ends the wait. Queued transactions are sent at the next start.
 * @throws FatalError `DATASET_NOT_REGISTERED`, `PUBLICATION_FAILED`, `DOMAIN_CONFIG`, `ALREADY_RUNNING`.
 */
export async function publishOnce(
  input: unknown,
  signal: AbortSignal,
  ports: Pick<RunDomainPorts, "account" | "logger" | "clock"> = {},
): Promise<readonly PublishedRoot[]> {
  const config = parseDomainConfig(input);
  const { logger = silentLogger, clock = systemClock } = ports;
  const account = ports.account ?? (await loadAccount(config));
  const { chainId, market, provider } = config;

  return withOwnState({ dataDir: config.dataDir, account }, async (state) => {
    bindIdentity(state.db, { chainId, market, provider });
    const datasets = readDatasets(state.db);
    const publications = createPublications(state, datasets, logger);

    const clients = createClients(config);
    const reader = createChainReader(clients, { chainId, market });
    const outbox = createDomainOutbox(config, state.db, clients, account, { clock, logger });

    const stop = new AbortController();
    const running = outbox.run(AbortSignal.any([signal, stop.signal]));
    try {
      const made: PublishedRoot[] = [];
      for (const dataset of datasets) {
        await assertRegistered(reader, dataset, provider);
        const send = (key: string, root: bigint): void =>
          void outbox.enqueue({
            key,
            ...encodePublishRoot({ market, dataset: dataset.dataset, root }),
            simulate: true,
          });
        await finishEarlier(dataset, publications, outbox, send, signal, clock.now());

        const publication = publications.publish(dataset.id, unixSeconds(clock), send);
        if (publication === undefined) continue;

        const { item } = await mined(outbox, publication, dataset, signal);
        // Use local time until the follower reads the chain's time at the agent's next start.
        publications.published(dataset.id, publication.root, unixSeconds(clock));
        const { root, changes } = publication;
        made.push({ dataset: dataset.dataset, root, changes, transaction: item.minedHash });
      }
      return made;
    } finally {
      stop.abort(new Error("done"));
      await running;
    }
  });
}

type Publishing = ReturnType<typeof createPublications>;

/** Finishes a publication left by an earlier call or a killed agent. */
async function finishEarlier(
  dataset: Dataset,
  publications: Publishing,
  outbox: Outbox,
  send: (key: string, root: bigint) => void,
  signal: AbortSignal,
  nowMs: number,
): Promise<void> {
  const last = publications.last(dataset.id);
  if (last === undefined || last.publishedAt !== undefined) return;
  const status = outbox.status(last.outboxKey)?.status;
  if (status === undefined || status === "abandoned" || status === "reverted") publications.resend(dataset.id, send);
  await mined(outbox, publications.last(dataset.id) ?? last, dataset, signal);
  publications.published(dataset.id, last.root, Math.floor(nowMs / 1000));
}

async function mined(
  outbox: Outbox,
  { outboxKey }: Publication,
  { definition }: Dataset,
  signal: AbortSignal,
): Promise<OutboxResult> {
  const result = await outbox.wait(outboxKey, signal);
  if (result.status === "mined") return result;
  throw new FatalError(
    "PUBLICATION_FAILED",
    `The root of "${definition.name}" was not published: ` +
      `${result.reason?.errorName ?? result.reason?.message ?? result.status}. ` +
      "The key must be the provider's or the dataset's publisher.",
    { docsPath: "operate/data-provider.md" },
  );
}

async function assertRegistered(
  reader: Pick<ReturnType<typeof createChainReader>, "dataset">,
  { dataset, definition }: Dataset,
  provider: Address,
): Promise<void> {
  const { provider: registered } = await reader.dataset(dataset);
  if (!isZeroAddress(registered)) return;
  throw new FatalError(
    "DATASET_NOT_REGISTERED",
    `The dataset "${definition.name}" (${dataset}) is not registered on chain. ` +
      `${provider} registers it, with the definition's hash and the agent as publisher.`,
    { docsPath: "operate/data-provider.md" },
  );
}
