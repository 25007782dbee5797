import type { BatchParameters } from "../batch/types.ts";
import { type RunTerms, resolveRunTerms } from "../pricing/prices.ts";
import { getRequestOptions } from "../second-panel.ts";
import { type JobOptions, resolveJobOptions } from "../steps/request/job-options.ts";
import { isPublicJob } from "../steps/storage/derive-job-keys.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import type { RunParameters } from "../types.ts";

/**
 * - `same`: it never changes.
 * - `sameIfAsked`: a call may also leave it out.
 * - `atLeast`, `atMost`: a job may be safer than the call asks.
 * - `adjustable`: it may change for jobs that are still to be requested.
 * - `work`: the run's fingerprint covers it.
 * - `free`: it doesn't change what a job gives, so a call that differs in it must not pay again.
 */
type Rule = "same" | "sameIfAsked" | "atLeast" | "atMost" | "adjustable" | "work" | "free";

type Term = keyof JobOptions | Exclude<keyof RunParameters | keyof BatchParameters, "options">;

/** A new parameter doesn't compile until it has a rule. */
const RULES: Readonly<Record<Term, Rule>> = {
  token: "same",
  public: "same",
  callback: "sameIfAsked",
  quorum: "atLeast",
  acceptProbation: "atMost",
  welcomeNewcomers: "atMost",
  priceCeiling: "adjustable",
  bond: "atLeast",
  callbackGas: "adjustable",
  carrierFee: "adjustable",
  seats: "adjustable",
  spares: "adjustable",
  shadows: "adjustable",
  calloutBps: "adjustable",
  standbyBps: "adjustable",
  commitWindow: "adjustable",
  revealWindow: "adjustable",
  package: "work",
  tasks: "work",
  fingerprint: "work",
  label: "work",
  snapshot: "work",
  // It only sets the seats.
  replication: "free",
  setVotes: "free",
  offerWindow: "free",
  id: "free",
  via: "free",
  maxTotal: "free",
  secondPanel: "free",
  preferred: "free",
  excluded: "free",
  localRun: "free",
  autoLimits: "free",
  perJob: "free",
  sampleRate: "free",
  retry: "free",
  earlier: "free",
};

/** Whether calls that differ only in this term mean the same job. */
export function isFreeTerm(name: string): boolean {
  return RULES[name as Term] === "free";
}

/** What a call asks for. */
type AskedTerms = RunTerms & Pick<RunParameters, "public">;

/**
 * Names a term in which a job isn't what a call asks for, as in `quorum: 2, not 3`.
 *
 * @param mode `exact` also refuses safer and adjusted terms.
 */
export async function findChangedTerm(
  record: JobRecord,
  terms: AskedTerms,
  mode: "exact" | "sufficient",
): Promise<string | undefined> {
  type Values = Readonly<Partial<Record<Term, unknown>>>;
  const options = resolveJobOptions(getRequestOptions(record.request));
  const found: Values = {
    ...options,
    welcomeNewcomers: record.welcomeNewcomers === true,
    public: await isPublicJob(record.request, record),
  };

  // By default these follow the price, gas and the providers.
  const { bond = options.bond, carrierFee = options.carrierFee, calloutBps = options.calloutBps } = terms.options;
  const { commitWindow = options.commitWindow, revealWindow = options.revealWindow } = terms.options;
  const following = { bond, carrierFee, calloutBps, commitWindow, revealWindow };
  const asked: Values = {
    welcomeNewcomers: false,
    ...resolveRunTerms(terms).options,
    ...following,
    public: terms.public === true,
  };

  const changed = (Object.keys(RULES) as Term[]).find((name) => !isMet(RULES[name], found[name], asked[name], mode));
  return changed && `${changed}: ${found[changed] ?? "none"}, not ${asked[changed] ?? "none"}`;
}

function isMet(rule: Rule, found: unknown, asked: unknown, mode: "exact" | "sufficient"): boolean {
  if (rule === "work" || rule === "free") return true;

  const isSame = String(found).toLowerCase() === String(asked).toLowerCase();
  if (rule === "same" || mode === "exact") return isSame;
  if (rule === "sameIfAsked") return isSame || asked === undefined;
  if (rule === "adjustable") return true;

  const surplus = BigInt(found as bigint) - BigInt(asked as bigint);
  return rule === "atLeast" ? surplus >= 0n : surplus <= 0n;
}
