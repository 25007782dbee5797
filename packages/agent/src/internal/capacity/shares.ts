// The strangers' half of a provider's deposit, gas and disk, and the part of it that is kept for first jobs.
import type { Address } from "@quorate/core/internal";
import type { Policy } from "../config/policy.ts";
import type { RequestFacts } from "../offers/judge-request.ts";
import type { Reason } from "../planning/judge-panel.ts";
import type { DiskSpace } from "./disk.ts";
import { DEFAULT_JOB, type Holding } from "./holdings.ts";

/** What offers and open jobs tie up, apart from slots. */
export type Resource = "bond" | "gas" | "bytes";

/** The resource that each refusal is about. */
export const SHARE_CODES: ReadonlyMap<string, Resource> = new Map([
  ["STRANGER_BONDS", "bond"],
  ["STRANGER_GAS", "gas"],
  ["STRANGER_DISK", "bytes"],
]);

/** A bond defaults to the maximum price, which requesters set well above the providers' own. */
const SMALL_BOND_IN_PRICES = 10n;

/** All that a provider has, whether it's tied up or not. */
export type Capacity = {
  /** In base units of one token. */
  readonly deposit: bigint;
  /** The gas that its balance buys. Undefined if gas is free. */
  readonly gas: bigint | undefined;
  readonly disk: DiskSpace | undefined;
  /** What a small job needs at most. */
  readonly small: Readonly<Record<Resource, bigint>>;
};

/** Adds up a provider's capacity for jobs in a token. */
export function getCapacity(
  policy: Policy,
  { token }: Pick<Holding, "token">,
  holdings: readonly Holding[],
  facts: Pick<RequestFacts, "free" | "gasBalance" | "gasPrice" | "dataFeePerGas">,
  disk: DiskSpace | undefined,
): Capacity {
  const locked = holdings.filter((held) => held.stage !== "offered");
  const deposit = facts.free + sumHeld(locked, "bond", token);

  const price = facts.gasPrice + (facts.dataFeePerGas ?? 0n);
  const wei = facts.gasBalance > policy.gas.reserveWei ? facts.gasBalance - policy.gas.reserveWei : 0n;

  // With a low deposit, that many prices would leave nothing for other jobs.
  const prices = SMALL_BOND_IN_PRICES * (policy.tokens[token as Address]?.prices.base ?? 0n);
  const bond = prices < deposit / 6n ? prices : deposit / 6n;
  const small = { bond, gas: BigInt(policy.gas.perJob), bytes: BigInt(DEFAULT_JOB.limits.outputBytes) };

  return { deposit, gas: price === 0n ? undefined : wei / price, disk, small };
}

/**
 * Lists the resources of which strangers would hold too much with this job. They get half, and a fifth of that is kept
 * for the small jobs of those who hold nothing yet.
 *
 * @param options.isHeld Whether the job has a live offer, so that renewing it takes no more room.
 */
export function judgeShares(
  job: Holding,
  holdings: readonly Holding[],
  capacity: Capacity,
  options: { readonly isHeld?: boolean; readonly format?: ((amount: bigint) => string) | undefined } = {},
): readonly Reason[] {
  if (!job.isStranger) return [];

  const { isHeld = false, format = String } = options;
  const strangers = [job, ...holdings.filter((held) => held.isStranger)];

  return [...SHARE_CODES].flatMap(([code, resource]) => {
    const total = getTotal(capacity, resource);
    if (total === undefined) return [];

    const stored = resource === "bytes" ? capacity.disk?.strangers : undefined;
    const held = [...(stored?.values() ?? [])].reduce((a, b) => a + b, sumHeld(strangers, resource, job.token));

    const half = total / 2n;
    const kept = getKept(capacity, resource);
    const mayUseKept = isHeld || isSmallFirstJob(job, holdings, capacity, resource);
    if (held <= (mayUseKept ? half : half - kept)) return [];

    const show = resource === "bond" ? format : (amount: bigint) => `${amount} ${resource}`;
    const share = `unknown requesters would hold ${show(held)}, and together get half of ${show(total)}`;
    return [{ code, message: mayUseKept ? share : `${share}, less ${show(kept)} that is kept for small first jobs` }];
  });
}

/** Whether a job may use the part of a resource that is kept: it needs little, and its requester holds nothing else. */
export function isSmallFirstJob(
  job: Holding,
  holdings: readonly Holding[],
  capacity: Capacity,
  resource: Resource,
): boolean {
  if (holdings.some((held) => held.requester === job.requester)) return false;

  const stored = resource === "bytes" ? capacity.disk?.strangers.get(job.requester) : undefined;
  return job[resource] + (stored ?? 0n) <= max(getKept(capacity, resource) / 4n, capacity.small[resource]);
}

function getTotal({ deposit, gas, disk }: Capacity, resource: Resource): bigint | undefined {
  return { bond: deposit, gas, bytes: disk?.total }[resource];
}

function getKept(capacity: Capacity, resource: Resource): bigint {
  const half = (getTotal(capacity, resource) ?? 0n) / 2n;
  return max(half / 5n, capacity.small[resource]);
}

/** Adds up one resource. Bonds count only in that token. */
export function sumHeld(holdings: readonly Holding[], resource: Resource, token: string): bigint {
  const counted = holdings.filter((held) => resource !== "bond" || held.token === token);
  return counted.reduce((total, held) => total + held[resource], 0n);
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
