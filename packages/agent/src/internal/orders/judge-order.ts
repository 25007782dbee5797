import {
  type Address,
  encodePackage,
  evaluateProviderTerms,
  type Package,
  requirementsOf,
  shareOf,
  type Terms,
} from "@quorate/core/internal";
import { getOrderJobOptions, type Order } from "@quorate/sdk/internal/orders";
import { convertGasCost } from "@quorate/service/internal";
import type { Policy } from "../config/policy.ts";
import type { SandboxPort } from "../performing/answer.ts";
import { listKnownProviders } from "../planning/judge-panel.ts";

/** What a keeper asks and risks in one token, in base units. */
export type KeeperLimits = {
  readonly minFee: bigint;
  readonly maxDailyLoss: bigint;
  /** A balance that covers the stakes of a few ordinary orders. */
  readonly suggestedStake: bigint;
};

/** Returns a policy's keeper limits for a token, with their defaults. Undefined if the token isn't accepted. */
export function getKeeperLimits(policy: Policy, token: Address): KeeperLimits | undefined {
  const key = token.toLowerCase() as Address;
  const accepted = policy.tokens[key];
  if (accepted === undefined) return undefined;
  const { minFee = accepted.prices.base, maxDailyLoss = accepted.bond.most } = policy.keeper?.tokens[key] ?? {};
  return { minFee, maxDailyLoss, suggestedStake: 10n * (accepted.prices.base || accepted.bond.most) };
}

/** The minimum fee covers this much gas for the callback and the result. */
const INCLUDED_GAS = 1_000_000n;
/** Calldata costs up to 40 gas per byte (EIP-7623). */
const GAS_PER_BYTE = 40;
/** A keeper's own transactions for an order, without the callback and the result. */
const KEEPER_GAS = 500_000n;
/** Ending an expired order, without the callback. */
const ENDING_GAS = 100_000n;

/**
 * Returns why the policy doesn't keep an order, if it doesn't.
 *
 * @param resultBytes The size of its result, once that's known.
 * @param gasPrice In wei, with a rollup's data fee.
 */
export function judgeOrder(
  policy: Policy,
  provider: Address,
  order: Order,
  resultBytes = 0,
  gasPrice = 0n,
): string | undefined {
  const { token, providers, quorum, keeperFee, callbackGas } = order.terms;
  const { keeper, panel } = policy;

  const refusal = judgeConsumer(policy, order);
  if (refusal !== undefined) return refusal;

  const limits = getKeeperLimits(policy, token);
  if (limits === undefined) return `token ${token} is not accepted`;

  const maxGas = keeper?.maxCallbackGas ?? 0;
  if (callbackGas > maxGas) return `its callback may use ${callbackGas} gas, and the maximum is ${maxGas}`;

  const gas = BigInt(callbackGas + GAS_PER_BYTE * resultBytes);
  const flatFee = gas > INCLUDED_GAS ? (limits.minFee * gas) / INCLUDED_GAS : limits.minFee;
  const minFee = flatFee + convertGasCost((KEEPER_GAS + gas) * gasPrice, getKeeperCoinRate(policy, token));
  if (keeperFee < minFee) return `its fee is ${keeperFee}, and the minimum is ${minFee}`;

  const known = listKnownProviders(policy, provider);
  const knownCount = providers.filter((listed) => known.has(listed.toLowerCase() as Address)).length;
  if (panel.unknown === "no-veto" && knownCount < quorum - 1)
    return `the policy knows ${knownCount} of its other providers, so unknown ones could make every job fail`;

  return undefined;
}

/**
 * What ending a declined order would do to this keeper, which gets half of its fee for that.
 *
 * @returns `refused` if that doesn't pay for the callback, whose gas the consumer can use, and `loss` if it doesn't pay
 *   for the rest.
 */
export function judgeEnding(policy: Policy, order: Order, gasPrice = 0n): "paid" | "loss" | "refused" {
  if (judgeConsumer(policy, order) !== undefined) return "refused";

  const { terms } = order;
  const limits = getKeeperLimits(policy, terms.token);
  if (limits === undefined || terms.callbackGas > (policy.keeper?.maxCallbackGas ?? 0)) return "refused";

  const coinRate = getKeeperCoinRate(policy, terms.token);
  const covers = (gas: bigint): boolean => {
    const cost = coinRate === 0n ? (limits.minFee * gas) / INCLUDED_GAS : convertGasCost(gas * gasPrice, coinRate);
    return cost <= terms.keeperFee / 2n;
  };

  if (!covers(BigInt(terms.callbackGas))) return "refused";
  return covers(BigInt(terms.callbackGas) + ENDING_GAS) ? "paid" : "loss";
}

function judgeConsumer({ requesters }: Policy, order: Order): string | undefined {
  const consumer = order.consumer.toLowerCase() as Address;
  if (requesters.deny.includes(consumer)) return `consumer ${consumer} is denied`;

  const isServed = requesters.mode === "any" || requesters.allow.includes(consumer);
  return isServed ? undefined : `consumer ${consumer} is not on the allow list`;
}

/** The coin rate prices the gas, unless the policy sets a minimum fee of its own. */
function getKeeperCoinRate({ keeper, tokens }: Policy, token: Address): bigint {
  const key = token.toLowerCase() as Address;
  return keeper?.tokens[key]?.minFee === undefined ? (tokens[key]?.coinRate ?? 0n) : 0n;
}

/** Returns why the agent doesn't run an order's package, if it doesn't. The limits are those for its own jobs. */
export function judgeOrderPackage(
  policy: Policy,
  sandbox: Pick<SandboxPort, "supports">,
  { terms }: Order,
  pkg: Package,
): string | undefined {
  const requirements = requirementsOf(pkg.manifest);
  const shared = Object.values(pkg.manifest.shared ?? {});
  const packageBytes = shared.reduce((sum, { bytes }) => sum + bytes, encodePackage(pkg).length);
  const { token, commitWindow, revealWindow, spares } = terms;
  const { calloutBps = 0 } = getOrderJobOptions(terms);
  const asked = { token, commitWindow, revealWindow, spares, calloutBps, requirements, packageBytes };
  const offered = sandbox.supports(requirements) ? policy : { ...policy, engines: [] };
  return evaluateProviderTerms(offered, asked).objections[0]?.message;
}

/** The most that a job without a computed result costs its keeper, in base units. */
export function getMaxLoss({ places, calloutBps, carrierFee }: Terms): bigint {
  return places.reduce((sum, { price }) => sum + shareOf(price, calloutBps), carrierFee);
}
