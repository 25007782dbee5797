import type { Address } from "@quorate/core/internal";
import { judgeRelayRoom, type RelayClient } from "@quorate/wire/internal";
import type { Policy } from "../config/policy.ts";
import { getRequiredGasBalance } from "../offers/judge-request.ts";
import { type ChainReader, readFullGasPrice } from "./chain-reader.ts";

/** What the chain and the relays say about an agent's means. */
export type Readiness = {
  /** What it lacks for any job at all. */
  readonly lacks?: "gas" | "bond" | "authorization" | "relays" | undefined;
  /** The shortest commit window that its authorizations allow, in seconds. */
  readonly minCommitWindow: number;
};

type Accounts = { readonly policy: Policy; readonly provider: Address; readonly account: Address };

/**
 * Reads whether an agent could offer for a job. One usable token is enough, and locked bonds will be returned.
 *
 * @param now Chain time in Unix seconds.
 */
export async function readReadiness(reader: ChainReader, accounts: Accounts, now: number): Promise<Readiness> {
  const { policy, account } = accounts;
  const [balance, price, tokens] = await Promise.all([
    reader.gasBalance(account),
    readFullGasPrice(reader),
    Promise.all(Object.keys(policy.tokens).map((token) => readToken(reader, accounts, token as Address))),
  ]);

  const authorized = tokens.filter(({ validUntil }) => validUntil > now);
  if (authorized.length === 0) return { lacks: "authorization", minCommitWindow: 0 };

  const minCommitWindow = Math.min(...authorized.map((token) => token.minCommitWindow));
  if (balance < getRequiredGasBalance(policy, 1, 0, price)) return { lacks: "gas", minCommitWindow };
  return authorized.some(({ hasDeposit }) => hasDeposit) ? { minCommitWindow } : { lacks: "bond", minCommitWindow };
}

/** Adds whether the relays refuse the agent's offers. They still take its status, so requesters can be told. */
export async function addRelayRoom(
  readiness: Readiness,
  relays: Pick<RelayClient, "status">,
  account: Address,
): Promise<Readiness> {
  if (readiness.lacks !== undefined) return readiness;

  const answering = (await relays.status({ sender: account })).filter(({ info }) => info !== undefined);
  const isRefused = answering.length > 0 && !judgeRelayRoom(answering).ok;
  return isRefused ? { ...readiness, lacks: "relays" } : readiness;
}

async function readToken(
  reader: ChainReader,
  { provider, account }: Accounts,
  token: Address,
): Promise<{ readonly hasDeposit: boolean; readonly validUntil: number; readonly minCommitWindow: number }> {
  const isOwnKey = account.toLowerCase() === provider.toLowerCase();
  const unlimited = { validUntil: Number.POSITIVE_INFINITY, minCommitWindow: 0 };
  const [free, authorization] = await Promise.all([
    reader.free(token, provider),
    isOwnKey ? unlimited : reader.authorization(provider, account, token),
  ]);

  const hasDeposit = free > 0n || ((await reader.locked?.(token, provider)) ?? 0n) > 0n;
  return { ...authorization, hasDeposit };
}
