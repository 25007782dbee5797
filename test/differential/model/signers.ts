// Who may sign and act for whom: providers, their agents within limits, and accounts with code. IAgents, lifecycle.md
// "open".
import type { Address, Context, Hex, Signature } from "./types.ts";

/** Limits of an agent that are set together. */
export type Limits = {
  readonly maxBondPerSeat: bigint;
  readonly minCommitWindow: number;
  readonly validUntil: number;
};

/** All that a provider set for an agent. */
export type Authorization = Limits & {
  /** The part of the free balance that the agent's signatures can't commit. */
  readonly reserve: bigint;
};

/** By `provider/agent/token`. */
export type Authorizations = Map<string, Authorization>;

/** How an account with code answers when it is asked about a signature; the order of the test contract's enum. */
export const AccountBehavior = { Honest: 0, BurnsGas: 1, ReturnsBomb: 2, Reverts: 3, ReturnsNothing: 4 } as const;

/** A contract account that accepts its owner's signatures, depending on its configured behavior. */
export type ContractAccount = { readonly owner: Address; readonly manner: number };

/** Contract accounts by address. */
export type ContractAccounts = ReadonlyMap<Address, ContractAccount>;

/** Why a signature does not bind its provider. */
const SignerFault = { BadSignature: 0, BondBeyondAgent: 1, WindowBeyondAgent: 2, AgentExpired: 3 } as const;

const NOTHING: Authorization = { maxBondPerSeat: 0n, minCommitWindow: 0, validUntil: 0, reserve: 0n };

/** The limits as they were set. */
export function getAuthorization(
  all: Authorizations,
  provider: Address,
  agent: Address,
  token: Address,
): Authorization {
  return all.get(`${provider}/${agent}/${token}`) ?? NOTHING;
}

/**
 * Sets an agent's limits. Active limits can't be made to end in the past, and expired ones keep their end time. So an
 * agent's signature on an open job's set can't be revoked, and nobody becomes an agent retroactively.
 */
export function authorize(
  context: Context,
  market: Address,
  all: Authorizations,
  agent: Address,
  token: Address,
  limits: Limits,
): void {
  const found = getAuthorization(all, context.sender, agent, token);
  const before = found.validUntil;
  const isRevoked = limits.validUntil <= context.now;
  const set = { ...limits, validUntil: isRevoked ? Math.min(before, context.now) : limits.validUntil };
  all.set(`${context.sender}/${agent}/${token}`, { ...found, ...set });
  context.emit(market, "AgentAuthorized", { provider: context.sender, agent, token, ...set });
}

/** Sets the reserve, and leaves the limits. */
export function setReserve(
  context: Context,
  market: Address,
  all: Authorizations,
  agent: Address,
  token: Address,
  reserve: bigint,
): void {
  const found = getAuthorization(all, context.sender, agent, token);
  all.set(`${context.sender}/${agent}/${token}`, { ...found, reserve });
  context.emit(market, "ReserveSet", { provider: context.sender, agent, token, reserve });
}

/** Whether an account may act for a provider at a time: itself, or an agent in force, whatever its limits. */
export function actsFor(
  all: Authorizations,
  account: Address,
  provider: Address,
  token: Address,
  time: number,
): boolean {
  return account === provider || time < getAuthorization(all, provider, account, token).validUntil;
}

/** What a signature may bind a provider to. */
export type Binding = {
  readonly provider: Address;
  readonly token: Address;
  readonly bond: bigint;
  readonly window: number;
  /** Free balance of the provider. */
  readonly free: bigint;
  readonly digest: Hex;
  readonly signature: Signature;
};

/** Why a signature does not bind its provider; undefined when it does. */
export function signerFault(
  all: Authorizations,
  accounts: ContractAccounts,
  { provider, token, bond, window, free, digest, signature }: Binding,
  now: number,
): number | undefined {
  const signer = signature.over === digest ? signature.by : undefined;
  if (signer === provider) return undefined;
  let fault: number = SignerFault.BadSignature;
  if (signer !== undefined) {
    const { validUntil, maxBondPerSeat, minCommitWindow, reserve } = getAuthorization(all, provider, signer, token);
    if (validUntil !== 0) {
      if (now >= validUntil) fault = SignerFault.AgentExpired;
      else if (bond > maxBondPerSeat) fault = SignerFault.BondBeyondAgent;
      else if (window < minCommitWindow) fault = SignerFault.WindowBeyondAgent;
      else if (reserve > 0n && bond > 0n && free < reserve + bond) fault = SignerFault.BondBeyondAgent;
      else return undefined;
    }
  }
  // Its account, if it has code, may accept what no key signed.
  const account = accounts.get(provider);
  if (account !== undefined && account.manner === AccountBehavior.Honest && signer === account.owner) return undefined;
  return fault;
}
