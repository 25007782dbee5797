import type { Hex } from "@quorate/core/internal";
import { openJobClient, waitForEvidence } from "@quorate/sdk/internal";
import type { Market } from "@quorate/sdk/internal/directory";
import { openTrackRecordFile } from "@quorate/sdk/internal/node";
import { deriveRequesterSecrets, type PublishVia, type Requester } from "@quorate/sdk/internal/steps";
import type { JobClient } from "@quorate/sdk/jobs";
import { readExternalAccount } from "../account/external-accounts.ts";
import { openCommandConnection, withMarket } from "../chain/command-connection.ts";
import type { Token } from "../chain/token.ts";
import { openMarket } from "../directory/market.ts";
import { waitBeforeEnd } from "../framework/before-end.ts";
import type { Context } from "../framework/context.ts";
import { requireRelays } from "../network/relay-client.ts";
import { preview, runOnProvidersEngine } from "../package/preview.ts";
import { getPrivateSigner } from "../signer/private-signer.ts";
import { readTrust } from "../state/trust-file.ts";
import { requireKeyName } from "./store/account-store.ts";
import { openJobStores, openStoresOfJob, openStoresToWatch } from "./store/job-stores.ts";
import { hasSavedJob, readSavedJob } from "./store/saved-jobs.ts";

/** What a command needs from its client. */
export type ClientNeeds = {
  /** Whether it signs with the selected key. */
  readonly signs: boolean;
  /** Whether it evaluates offers, which takes the market's current roster. */
  readonly judges?: boolean;
  /** A job that is only watched, which needs neither its keys nor a passphrase. */
  readonly watches?: Hex;
  /** A job whose result is wanted, and that another machine may have requested. */
  readonly opens?: Hex;
  /** Any other existing job that the command works on. The client gets the stores that have it. */
  readonly continues?: Hex;
};

/** Deriving the keys of jobs from other machines takes two signatures, so an external signer is asked only if needed. */
async function shouldDeriveSecrets(context: Context, { signs, opens }: ClientNeeds): Promise<boolean> {
  const { home, address } = context;
  if (!signs) return false;
  if (readExternalAccount(home, requireKeyName(home, address())) === undefined) return true;
  if (opens === undefined || hasSavedJob(home, opens)) return false;

  await getPrivateSigner(context, "open the job where you requested it: this folder doesn't have its keys");
  return true;
}

/** The low-level requester behind {@link getJobClient}. */
export async function getRequester(context: Context, needs: ClientNeeds): Promise<Requester> {
  return (await getJobClient(context, needs)).requester;
}

/** Creates the client for a job that exists already, with the state folder's keys, runs and trust policy. */
export async function getJobClient(context: Context, options: ClientNeeds): Promise<JobClient> {
  const { home } = context;
  const { signs, judges, watches } = options;
  const { network } = context.network();
  const saved = signs ? await context.signingClients() : await context.clients();
  requireRelays(context);

  // Whoever chooses providers has to know who has left the market.
  const market: Market = judges ? await openMarket(context, true) : { network, trustPolicy: readTrust(home) };
  await market.refresh?.(context.signal);
  const { trustPolicy } = market;
  const clients = withMarket(saved, market);

  const watched = watches && (await readSavedJob(home, watches));

  const stores = await openStores(context, options);
  // A job that the same key requested on another machine opens here too, if its keys can be derived again.
  const canDerive = await shouldDeriveSecrets(context, options);

  waitBeforeEnd(context.signal, waitForEvidence);
  return openJobClient(clients, {
    ...stores,
    trustPolicy,
    trackRecords: openTrackRecords(context, clients.jobs),
    fromBlock: watched?.createdAtBlock ?? network.fromBlock,
    earlierSecrets: canDerive ? await deriveRequesterSecrets(clients.jobs) : [],
    ...getRunners(context),
    sending: context.sending,
  });
}

/** Opens the connection for a command that starts work. */
export async function connectForJobs(
  context: Context,
  token: Token,
  via?: PublishVia,
): ReturnType<typeof openCommandConnection> {
  const clients = await context.signingClients();
  requireRelays(context);

  waitBeforeEnd(context.signal, waitForEvidence);
  const jobs = { ...getRunners(context), trackRecords: openTrackRecords(context, clients.jobs), ...(via && { via }) };
  return openCommandConnection(context, { token, jobs });
}

function openTrackRecords({ home, output }: Context, client: JobClient["client"]): JobClient["trackRecords"] {
  return openTrackRecordFile(home, client, (share) =>
    output.progress(`searching the chain for track records: ${Math.floor(share * 100)} %. If stopped, it resumes`),
  );
}

function getRunners(context: Context): Pick<JobClient, "run" | "referenceRun"> {
  return {
    run: (pkg, { signal = context.signal, ...options } = {}) => preview(pkg, signal, undefined, options),
    referenceRun: (pkg, { signal = context.signal } = {}) => runOnProvidersEngine(pkg, signal),
  };
}

/** A job stays in its own stores, so that a command and a backend see each other's progress and locks. */
async function openStores(
  context: Context,
  { signs, watches, opens, continues }: ClientNeeds,
): Promise<Pick<JobClient, "keyStore" | "runStore">> {
  const jobId = watches ?? opens ?? continues;
  if (jobId === undefined) return await openJobStores(context);

  const saved = watches === undefined ? await openStoresOfJob(context, jobId) : undefined;
  return (
    saved ?? (signs && watches === undefined ? await openJobStores(context) : openStoresToWatch(context.home, jobId))
  );
}
