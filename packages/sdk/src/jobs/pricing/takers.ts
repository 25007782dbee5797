import { readGasPrice } from "@quorate/chain/internal";
import { encryptedBytes, FatalError, Pulse, RetryableError, requirementsOf } from "@quorate/core/internal";
import { shareRead } from "../../chain/reading/share-read.ts";
import { getFeeLimit } from "../../chain/sending/fee-limit.ts";
import { encodeFiles } from "../../common/encode-files.ts";
import type { JobClient } from "../client.ts";
import { formatAmount } from "../engine/checks.ts";
import { filterTrusted, type KnownProvider, listProviders } from "../steps/offers/list-providers.ts";
import {
  compareTerms,
  describeChange,
  type PlannedJob,
  type TermsChange,
  type TermsComparison,
} from "../steps/request/compare-terms.ts";
import type { RunOptions, RunParameters } from "../types.ts";

/** How long calls share providers' terms. */
const TERMS_MS = 5_000;

type Call = Pick<RunOptions, "signal">;

const LIMITS: readonly string[] = ["wallTimeMs", "fuel", "memoryBytes", "outputBytes"];

/** The trusted providers that are online. None if no relay answers. */
export async function listTrusted(
  { client, relays, trustPolicy }: JobClient,
  { signal }: Call,
): Promise<readonly KnownProvider[]> {
  const list = () => listProviders(relays, { node: client.public });
  const listing = shareRead(client, `providers ${relays.urls}`, TERMS_MS, list).catch(() => []);

  // Other calls share the read, so an abort only ends this one's wait.
  const listed = new Pulse();
  void listing.then(() => listed.fire());
  if (signal !== undefined) await listed.wait(signal);
  signal?.throwIfAborted();

  const providers = await listing;
  return filterTrusted(providers, trustPolicy).filter(({ isOnline }) => isOnline);
}

/** Compares a job with the terms that the trusted, online providers publish. */
export async function compareWithTrusted(
  client: JobClient,
  pkg: RunParameters["package"],
  options: PlannedJob["wishes"],
  call: Call,
): Promise<TermsComparison> {
  const trusted = await listTrusted(client, call);
  const isOrdered = client.contract !== undefined;
  return compareTerms(trusted, { ...describeWork(pkg), wishes: options, isOrdered });
}

/** What providers price a package by. */
export function describeWork({ manifest, files }: RunParameters["package"]): Omit<PlannedJob, "wishes"> {
  const packageBytes = encryptedBytes({ manifest, files: encodeFiles(files) });
  return { requirements: requirementsOf(manifest), packageBytes };
}

/**
 * Refuses a job that the providers' published terms rule out, rather than wait for offers that won't come.
 *
 * @throws `TERMS_NOT_TAKEN`, which is retryable in a gas spike.
 */
export async function requireTakers(
  client: JobClient,
  pkg: RunParameters["package"],
  options: PlannedJob["wishes"],
  call: Pick<RunOptions, "diagnose" | "signal">,
): Promise<void> {
  const comparison = await compareWithTrusted(client, pkg, options, call);

  const describe = (change: TermsChange): string =>
    call.diagnose?.describe?.(change) ?? describeChange(change, (amount) => formatAmount(amount, call));
  // Flags are listed as they're typed.
  const list = (changes: readonly TermsChange[]): string =>
    changes.map(describe).reduce((text, next) => `${text}${next.startsWith("--") ? " " : " and "}${next}`);

  const problem = findTermsProblem(comparison, list);
  if (problem === undefined) return;

  const refusal = termsNotTaken(problem);
  if (!(await isGasSpike(client, comparison))) throw refusal;
  throw new RetryableError(
    "TERMS_NOT_TAKEN",
    `${refusal.message} Prices follow gas, which costs more than your fee limit now. Try again when it's cheaper.`,
  );
}

/** Whether only amounts stand in the way, while gas costs too much to pay for any job. */
async function isGasSpike({ client }: JobClient, { changes }: TermsComparison): Promise<boolean> {
  const isAboutAmounts = changes.length > 0 && changes.every(({ to }) => typeof to === "bigint");
  return isAboutAmounts && (await readGasPrice(client.public).catch(() => 0n)) > getFeeLimit(client);
}

/**
 * Explains why too few online, trusted providers would take a job.
 *
 * @returns Text for {@link termsNotTaken}, or undefined if enough would, or their terms are unknown.
 */
export function findTermsProblem(
  { takers, others, needed, changes, reasons }: TermsComparison,
  describe: (changes: readonly TermsChange[]) => string,
): string | undefined {
  if (takers.length >= needed) return undefined;

  const count = `${takers.length} of the ${takers.length + others.length} that are online and that you could choose`;
  const advice = changes.length > 0 ? `They take it with ${describe(changes)}` : `They say: ${reasons.join("; ")}`;
  const lowersLimit = changes.some(({ figure }) => LIMITS.includes(figure));
  return `${count}, and it needs ${needed}. ${advice}${lowersLimit ? ", which leaves the program less than you asked for" : ""}`;
}

/** The error for a problem from {@link findTermsProblem}. */
function termsNotTaken(problem: string): FatalError {
  return new FatalError(
    "TERMS_NOT_TAKEN",
    `Too few providers would take this job: ${problem}. Nothing was uploaded or paid.`,
  );
}
