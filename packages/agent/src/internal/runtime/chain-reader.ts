import { isDeepStrictEqual } from "node:util";
import { jobMarketAbi } from "@quorate/abi";
import {
  type CheckedJob,
  decodeMarketLog,
  getFailoverClient,
  jobEventOf,
  type MarketEvent,
  quorumTransport,
  type RawLog,
  readCheckedJob,
  readDataFeePerGas,
} from "@quorate/chain/internal";
import type { Address, Hex, JobEvent, MarketDomain, Request, Terms } from "@quorate/core/internal";
import { createPublicClient, custom, erc20Abi, type PublicClient } from "viem";
import { findOfferKey } from "./find-offer-key.ts";

/** The chain state that the agent reads besides events. */
export type ChainReader = {
  /** An account's available balance in the market, in base units. */
  free(token: Address, owner: Address): Promise<bigint>;
  /** An account's bonds that are locked in jobs, in base units. With `anyEndpoint`, zero only if none reports any. */
  locked?(token: Address, owner: Address, options?: { readonly anyEndpoint?: boolean }): Promise<bigint>;
  /** An account's ERC-20 balance, in base units. */
  tokenBalance(token: Address, owner: Address): Promise<bigint>;
  /** An agent's authorization for a token at a block, the latest by default. `validUntil` is zero if there is none. */
  authorization(provider: Address, agent: Address, token: Address, block?: number): Promise<Authorization>;
  /**
   * Whether a job was ever opened, in which case its request can't be used again. Assumed false if omitted. With
   * `anyEndpoint`, one endpoint's word is enough, so that a lagging one can't hide an opening.
   */
  wasOpened?(jobId: Hex, options?: { readonly anyEndpoint?: boolean }): Promise<boolean>;
  /** A job's state at a block. Only an agent on a local chain, which replays every block, does without it. */
  job?(jobId: Hex, block: number, terms: Terms | undefined): Promise<CheckedJob>;
  /** The part of the provider's balance that an agent's signatures can't lock, in base units. Zero if omitted. */
  reserve?(provider: Address, agent: Address, token: Address): Promise<bigint>;
  /** The encryption key of the offer that a transaction opened a job with, if the transaction shows it. */
  offerKey?(transaction: Hex, jobId: Hex, provider: Address): Promise<Hex | undefined>;
  onProbation(provider: Address): Promise<boolean>;
  /** The number of the provider's current or latest probation. */
  probation(provider: Address): Promise<number>;
  /** Whether a quarantined bond can be claimed for its provider. */
  isReturnable(provider: Address, token: Address, probation: number): Promise<boolean>;
  /** Native balance in wei. */
  gasBalance(account: Address): Promise<bigint>;
  /** Current gas price in wei. */
  gasPrice(): Promise<bigint>;
  /** A rollup's L1 data fee for a settlement, in wei per unit of its gas. Zero if omitted. */
  dataFeePerGas?(): Promise<bigint>;
};

/** Limits that a provider set for an agent. */
export type Authorization = { readonly maxBond: bigint; readonly minCommitWindow: number; readonly validUntil: number };

/** Every job message needs an authorization lookup. A cached one is no more stale than a slow endpoint's answer. */
const AUTHORIZATION_CACHE_MS = 500;

/** `QuarantineState.Returnable` of `contracts/types/Standing.sol`. */
const RETURNABLE = 2;

/**
 * Creates a reader that requires a quorum of RPC endpoints to agree. The gas price is the exception: it varies between
 * endpoints and the outbox caps it, so the first response is used.
 *
 * @param clients One per endpoint, preferred first.
 * @param agreement How many endpoints must agree. With 1, the first response is trusted.
 */
export function createChainReader(
  clients: readonly PublicClient[],
  domain: MarketDomain,
  agreement: number = 1,
): Required<ChainReader> {
  const market = { address: domain.market, abi: jobMarketAbi } as const;
  const failover = getFailoverClient(clients);
  const first = async <T>(question: (client: PublicClient) => Promise<T>): Promise<T> => {
    let failure: unknown;
    for (const client of failover === undefined ? clients : [failover]) {
      try {
        return await question(client);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  };
  const transports = clients.map((client) => custom(client, { retryCount: 0 }));
  const agreed = createPublicClient({ transport: quorumTransport(transports, { agreement }) }) as PublicClient;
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
    locked: (token, owner, { anyEndpoint = false } = {}) => {
      const read = async (client: PublicClient): Promise<bigint> => {
        const [, locked] = await client.readContract({ ...market, functionName: "accountOf", args: [token, owner] });
        return locked;
      };
      return anyEndpoint ? preferTruthy(clients.map(read)) : ask(read);
    },
    tokenBalance: (token, owner) =>
      ask((client) => client.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [owner] })),
    authorization: (...asked) => {
      const key = asked.join().toLowerCase();
      const known = recent.get(key);
      if (known !== undefined) return known;
      const answer = readAuthorization(...asked);
      recent.set(key, answer);
      // The cache time starts with the request, so that a lost response doesn't block later callers.
      setTimeout(() => recent.delete(key), AUTHORIZATION_CACHE_MS).unref();
      answer.catch(() => recent.delete(key));
      return answer;
    },
    wasOpened: async (jobId, { anyEndpoint = false } = {}) => {
      // The opening time can't be used, because the market clears it on settlement.
      const read = async (client: PublicClient): Promise<boolean> => {
        const { phase } = await client.readContract({ ...market, functionName: "jobState", args: [jobId] });
        return phase !== NEVER_OPENED;
      };
      return anyEndpoint ? preferTruthy(clients.map(read)) : ask(read);
    },
    job: (jobId, block, terms) => {
      const read = (client: PublicClient) => readCheckedJob(client, { ...domain, jobId, block, terms });
      return ask(read).catch((error: unknown) => readDespiteOutage(clients.map(read), error));
    },
    reserve: (provider, agent, token) =>
      ask((client) => client.readContract({ ...market, functionName: "reserveOf", args: [provider, agent, token] })),
    offerKey: async (hash, jobId, provider) =>
      findOfferKey(await ask((client) => client.getTransaction({ hash })), domain, jobId, provider),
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
    dataFeePerGas: () => first((client) => readDataFeePerGas(client)),
  };
}

/** `readGasPrice` through an agent's endpoints: wei per gas, with a rollup's data fee. */
export async function readFullGasPrice(reader: Pick<ChainReader, "gasPrice" | "dataFeePerGas">): Promise<bigint> {
  const [execution, data = 0n] = await Promise.all([reader.gasPrice(), reader.dataFeePerGas?.()]);
  return execution + data;
}

/** `Phase.None` of the contract. */
const NEVER_OPENED = 0;

/** A market event that the agent handles. */
export type AgentEvent =
  | JobEvent
  | { readonly eventName: "JobAnnounced"; readonly jobId: Hex; readonly request: Request };

/**
 * Decodes a market log. Returns undefined for events that the agent ignores.
 *
 * @param timestamp The block's timestamp, in Unix seconds.
 */
export function decodeAgentEvent(log: RawLog, timestamp: number): AgentEvent | undefined {
  let event: MarketEvent | undefined;
  try {
    event = decodeMarketLog(log);
  } catch {
    // Unknown to this version of the market, so no decision depends on it.
  }
  if (event?.name === "JobAnnounced") return { eventName: event.name, ...event.args };
  return event && jobEventOf(event, timestamp);
}

/**
 * Settles for as many endpoints as the follower does: two, or one of fewer than three. Waiting for one that is down
 * would cost the bond of a job that has to be revealed.
 */
async function readDespiteOutage<T>(reads: readonly Promise<T>[], error: unknown): Promise<T> {
  const answers = (await Promise.allSettled(reads)).flatMap((read) =>
    read.status === "fulfilled" ? [read.value] : [],
  );
  const [first] = answers;

  const isEnough = answers.length >= (reads.length < 3 ? 1 : 2);
  if (first === undefined || !isEnough || !answers.every((answer) => isDeepStrictEqual(answer, first))) throw error;
  return first;
}

/** Returns false or zero only if every endpoint that answers says so. */
async function preferTruthy<T>(answers: readonly Promise<T>[]): Promise<T> {
  const fastest = await Promise.any(answers);
  if (fastest) return fastest;

  const all = await Promise.all(answers.map((answer) => answer.catch(() => fastest)));
  return all.find(Boolean) ?? fastest;
}
