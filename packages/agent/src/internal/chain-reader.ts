import { jobMarketAbi } from "@quorate/abi";
import { agreeing, decodeMarketLog, jobEventOf, type MarketEvent, type RawLog } from "@quorate/chain";
import type { Address, Hex, JobEvent, MarketDomain, Request } from "@quorate/core";
import { createPublicClient, custom, erc20Abi, type PublicClient } from "viem";

/** What the agent reads from a node beside events. */
export type ChainReader = {
  /** Free balance of an account in the market, base units. */
  free(token: Address, owner: Address): Promise<bigint>;
  /** Bonds of an account that jobs hold, base units. */
  locked?(token: Address, owner: Address): Promise<bigint>;
  /** Balance of an account in the token itself, base units. */
  tokenBalance(token: Address, owner: Address): Promise<bigint>;
  /**
   * What a provider allowed an agent for a token, as of a block, else the newest; `validUntil` is zero when nothing.
   */
  authorization(provider: Address, agent: Address, token: Address, block?: number): Promise<Authorization>;
  /** Whether a job was ever opened, so that its request can't be opened again. It wasn't when absent. */
  wasOpened?(jobId: Hex): Promise<boolean>;
  /** What an agent's signatures must leave of the provider's free balance, base units; nothing when absent. */
  reserve?(provider: Address, agent: Address, token: Address): Promise<bigint>;
  onProbation(provider: Address): Promise<boolean>;
  /** Number of the provider's present or last probation. */
  probation(provider: Address): Promise<number>;
  /** Whether a quarantined bond can be claimed for its provider. */
  isReturnable(provider: Address, token: Address, probation: number): Promise<boolean>;
  /** Native balance, wei. */
  gasBalance(account: Address): Promise<bigint>;
  /** Present price of gas, wei. */
  gasPrice(): Promise<bigint>;
};

/** Limits that a provider set for an agent. */
export type Authorization = { readonly maxBond: bigint; readonly minCommitWindow: number; readonly validUntil: number };

/**
 * How long an answer about an authorization is used again: every message of a job asks for one. A slow node would be as
 * late.
 */
const AUTHORIZATION_CACHE_MS = 500;

/** `QuarantineState.Returnable` of `contracts/types/Standing.sol`. */
const RETURNABLE = 2;

/**
 * Reads what enough nodes say alike. Only the price of gas, which differs from node to node and has its cap in the
 * outbox, comes from the first that answers.
 *
 * @param clients One per endpoint, preferred first.
 * @param domain Market.
 * @param agreement Nodes that must say the same; with 1 the first that answers is believed.
 */
export function createChainReader(
  clients: readonly PublicClient[],
  domain: MarketDomain,
  agreement: number = 1,
): Required<ChainReader> {
  const market = { address: domain.market, abi: jobMarketAbi } as const;
  const first = async <T>(question: (client: PublicClient) => Promise<T>): Promise<T> => {
    let failure: unknown;
    for (const client of clients) {
      try {
        return await question(client);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  };
  const transports = clients.map((client) => custom(client, { retryCount: 0 }));
  const agreed = createPublicClient({ transport: agreeing(transports, { agreement }) }) as PublicClient;
  const ask: typeof first = agreement === 1 ? first : (question) => question(agreed);
  const readAuthorization: ChainReader["authorization"] = async (provider, agent, token, block) => {
    const [maxBond, minCommitWindow, validUntil] = await ask((client) =>
      client.readContract({
        ...market,
        functionName: "authorizationOf",
        args: [provider, agent, token],
        ...(block === undefined ? {} : { blockNumber: BigInt(block) }),
      }),
    );
    return { maxBond, minCommitWindow, validUntil };
  };
  const recent = new Map<string, Promise<Authorization>>();
  return {
    free: async (token, owner) => {
      const [free] = await ask((client) =>
        client.readContract({ ...market, functionName: "accountOf", args: [token, owner] }),
      );
      return free;
    },
    locked: async (token, owner) => {
      const [, locked] = await ask((client) =>
        client.readContract({ ...market, functionName: "accountOf", args: [token, owner] }),
      );
      return locked;
    },
    tokenBalance: (token, owner) =>
      ask((client) => client.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [owner] })),
    authorization: (...asked) => {
      const key = asked.join().toLowerCase();
      const known = recent.get(key);
      if (known !== undefined) return known;
      const answer = readAuthorization(...asked);
      recent.set(key, answer);
      // Counted from the question, so that a lost answer holds up nobody who asks later.
      setTimeout(() => recent.delete(key), AUTHORIZATION_CACHE_MS).unref();
      answer.catch(() => recent.delete(key));
      return answer;
    },
    wasOpened: async (jobId) => {
      // Not by its time: the market forgets that when it settles.
      const { phase } = await ask((client) =>
        client.readContract({ ...market, functionName: "jobState", args: [jobId] }),
      );
      return phase !== NEVER_OPENED;
    },
    reserve: (provider, agent, token) =>
      ask((client) => client.readContract({ ...market, functionName: "reserveOf", args: [provider, agent, token] })),
    onProbation: (provider) =>
      ask((client) => client.readContract({ ...market, functionName: "onProbation", args: [provider] })),
    probation: async (provider) => {
      const standing = await ask((client) =>
        client.readContract({ ...market, functionName: "standingOf", args: [provider] }),
      );
      return standing.probation;
    },
    isReturnable: async (provider, token, probation) => {
      const [, state] = await ask((client) =>
        client.readContract({ ...market, functionName: "quarantineOf", args: [provider, token, probation] }),
      );
      return state === RETURNABLE;
    },
    gasBalance: (account) => ask((client) => client.getBalance({ address: account })),
    gasPrice: () => first((client) => client.getGasPrice()),
  };
}

/** `Phase.None` of the contract. */
const NEVER_OPENED = 0;

/** An event that the agent looks at. */
export type AgentEvent =
  | JobEvent
  | { readonly eventName: "JobAnnounced"; readonly jobId: Hex; readonly request: Request };

/**
 * Decodes a log of the market.
 *
 * @param log Log of the market's address.
 * @param timestamp Timestamp of its block, unix s.
 * @returns Undefined for events that the agent does not look at.
 */
export function decodeAgentEvent(log: RawLog, timestamp: number): AgentEvent | undefined {
  let event: MarketEvent | undefined;
  try {
    event = decodeMarketLog(log);
  } catch {
    // Not an event of this version of the market: nothing that a decision could rest on.
  }
  if (event?.name === "JobAnnounced") return { eventName: event.name, ...event.args };
  return event && jobEventOf(event, timestamp);
}
