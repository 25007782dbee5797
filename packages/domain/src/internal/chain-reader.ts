import { queryMarketAbi } from "@quorate/abi";
import { type RawLog, withTimeout } from "@quorate/chain";
import type { Address, Hex, MarketDomain } from "@quorate/core";
import { recoverSigner } from "@quorate/core";
import { decodeQueryMarketLog, type QueryMarketEvent } from "@quorate/sdk";
import { encodeState } from "@quorate/service";
import { isAddressEqual, keccak256, type PublicClient, zeroAddress } from "viem";

/** A dataset as the chain knows it. */
export type ChainDataset = {
  /** Zero when it is not registered. */
  readonly provider: Address;
  /** Seconds for which a superseded root may be asked about. */
  readonly graceS: number;
  readonly publisher: Address;
};

/** Limits that a provider set for an agent. */
export type Authorization = {
  /** Highest bond of a quote, base units. */
  readonly maxBond: bigint;
  /** Shortest window of a quote, seconds. */
  readonly minWindow: number;
  /** Unix s. */
  readonly validUntil: number;
};

/**
 * What several nodes say of a nullifier. `used`: more than half of all nodes know it, so that it can be kept; `free`:
 * most of those that answer do not know it; `unsure`: neither.
 */
export type NullifierState = "used" | "free" | "unsure";

/** What an agent without open questions believes of the chain. */
export type ExpectedState = {
  readonly provider: Address;
  /** Tokens in which the provider has no bond locked. */
  readonly tokens: readonly Address[];
  /** Current root of each dataset; zero where it has none. */
  readonly current: readonly { readonly dataset: Hex; readonly root: bigint }[];
  /** Roots that aren't revoked, and when they were published last, unix s. */
  readonly roots: readonly { readonly dataset: Hex; readonly root: bigint; readonly publishedAt: number }[];
};

/**
 * What the agent reads from its nodes beside events. Every one is asked, so that one that lies is outvoted by two
 * others.
 */
export type ChainReader = {
  dataset(dataset: Hex): Promise<ChainDataset>;
  /** Whether every node that answers shows all of this at the end of a block. */
  confirms(expectedState: ExpectedState, block: number): Promise<boolean>;
  /** `EXTCODEHASH` of a verifier; undefined when there is no code. */
  codeHash(verifier: Address): Promise<Hex | undefined>;
  /** Free balance of the provider in the market, base units. */
  free(token: Address, owner: Address): Promise<bigint>;
  /** What a provider allowed an agent for a token; `validUntil` is zero when nothing. */
  authorization(provider: Address, agent: Address, token: Address): Promise<Authorization>;
  /** What an agent's signatures must leave of the provider's free balance, base units. */
  reserve(provider: Address, agent: Address, token: Address): Promise<bigint>;
  nullifier(provider: Address, nullifier: bigint): Promise<NullifierState>;
  /** Whether an account signed a digest: an EOA, or a contract by ERC-1271. */
  isSigned(account: Address, digest: Hex, signature: Hex): Promise<boolean>;
  /** Native balance, wei. */
  gasBalance(account: Address): Promise<bigint>;
  /** Present price of gas, wei. */
  gasPrice(): Promise<bigint>;
};

/** How long the others may take once a node has answered, milliseconds. */
const STRAGGLER_TIMEOUT_MS = 1_000;
/** Longest wait for the first answer, milliseconds. */
const REQUEST_TIMEOUT_MS = 10_000;

/**
 * Reads from several nodes.
 *
 * @param clients One per endpoint, preferred first.
 * @param domain Query market.
 */
export function createChainReader(clients: readonly PublicClient[], domain: MarketDomain): ChainReader {
  const market = { address: domain.market, abi: queryMarketAbi } as const;
  const poll = createPoll(clients);
  /** What most say; the preferred ones where as many say something else. */
  const readMajority = async <T>(question: (client: PublicClient) => Promise<T>): Promise<T> => {
    const groups = [...Map.groupBy(await poll(question), (answer) => encodeState(answer)).values()];
    const [most] = groups.reduce((best, group) => (group.length > best.length ? group : best));
    return most as T;
  };
  /** A balance that at least half of the nodes confirm: nothing is promised on the word of one. */
  const readConfirmedBalance = async (question: (client: PublicClient) => Promise<bigint>): Promise<bigint> => {
    const amounts = (await poll(question)).toSorted(ascending);
    return amounts[Math.ceil(amounts.length / 2) - 1] as bigint;
  };
  return {
    dataset: async (dataset) => {
      const [provider, graceS, publisher] = await readMajority((client) =>
        client.readContract({ ...market, functionName: "datasetOf", args: [dataset] }),
      );
      return { provider, graceS, publisher };
    },
    confirms: async ({ provider, tokens, current, roots }, block) => {
      // By its number: a late node fails, where it would answer about its own newest block.
      const at = { ...market, blockNumber: BigInt(block) };
      const answers = await poll((client) =>
        Promise.all([
          ...tokens.map(async (token) => {
            const [, locked] = await client.readContract({ ...at, functionName: "accountOf", args: [token, provider] });
            return locked === 0n;
          }),
          ...current.map(async ({ dataset, root }) => {
            const [, , , found] = await client.readContract({ ...at, functionName: "datasetOf", args: [dataset] });
            return found === root;
          }),
          ...roots.map(async ({ dataset, root, publishedAt }) => {
            const [since, , revoked] = await client.readContract({
              ...at,
              functionName: "rootOf",
              args: [dataset, root],
            });
            return since === publishedAt && !revoked;
          }),
        ]),
      );
      return answers.flat().every((holds) => holds);
    },
    codeHash: async (verifier) => {
      const code = await readMajority((client) => client.getCode({ address: verifier }));
      return code === undefined || code === "0x" ? undefined : keccak256(code);
    },
    free: (token, owner) =>
      readConfirmedBalance(async (client) => {
        const [free] = await client.readContract({ ...market, functionName: "accountOf", args: [token, owner] });
        return free;
      }),
    authorization: async (provider, agent, token) => {
      const [maxBond, minWindow, validUntil] = await readMajority((client) =>
        client.readContract({ ...market, functionName: "authorizationOf", args: [provider, agent, token] }),
      );
      return { maxBond, minWindow, validUntil };
    },
    reserve: (provider, agent, token) =>
      readMajority((client) =>
        client.readContract({ ...market, functionName: "reserveOf", args: [provider, agent, token] }),
      ),
    nullifier: async (provider, nullifier) => {
      const answers = await poll((client) =>
        client.readContract({ ...market, functionName: "isUsed", args: [provider, nullifier] }),
      );
      const used = answers.filter((isUsed) => isUsed).length;
      if (2 * used > clients.length) return "used";
      return 2 * used < answers.length ? "free" : "unsure";
    },
    isSigned: async (account, digest, signature) => {
      const signer = await recoverSigner(digest, signature);
      if (signer !== undefined && isAddressEqual(signer, account)) return true;
      // A contract has the last word; a node is asked only then, so that strangers do not make the agent call it.
      const code = await readMajority((client) => client.getCode({ address: account }));
      if (code === undefined || code === "0x") return false;
      return readMajority((client) => client.verifyHash({ address: account, hash: digest, signature }));
    },
    gasBalance: (account) => readConfirmedBalance((client) => client.getBalance({ address: account })),
    gasPrice: async () => {
      const prices = (await poll((client) => client.getGasPrice())).toSorted(ascending);
      return prices[Math.floor(prices.length / 2)] as bigint;
    },
  };
}

function ascending(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Makes what asks all nodes at once: answers in the order of the nodes, at least one. One that is slower than the
 * others is waited for once, and then only when it has answered again. (`agreeing` of the package for chains has no
 * answer while nodes contradict each other. Here a bond may be at stake meanwhile, and each question has an answer that
 * is safe.)
 */
function createPoll(
  clients: readonly PublicClient[],
): <T>(question: (client: PublicClient) => Promise<T>) => Promise<readonly T[]> {
  const silent = new Set<number>();
  const never = new AbortController().signal;
  return async <T>(question: (client: PublicClient) => Promise<T>) => {
    const answers = new Map<number, T>();
    const asked = clients.map(async (client, n) => {
      answers.set(n, await question(client));
      silent.delete(n);
    });
    await withTimeout(REQUEST_TIMEOUT_MS, never, () => Promise.any(asked)).catch((error: unknown) => {
      throw error instanceof AggregateError ? error.errors.at(-1) : error;
    });
    const awaited = asked.filter((_, n) => !silent.has(n));
    await withTimeout(STRAGGLER_TIMEOUT_MS, never, () => Promise.allSettled(awaited)).catch(() => {});
    return clients.flatMap((_, n) => {
      if (answers.has(n)) return [answers.get(n) as T];
      silent.add(n);
      return [];
    });
  };
}

/** An event that the agent acts on. A union with the tag `name`. */
export type DomainEvent =
  | { readonly name: "RootPublished" | "RootRevoked"; readonly dataset: Hex; readonly root: bigint }
  | { readonly name: "QuestionAsked"; readonly id: Hex; readonly deadline: number }
  | { readonly name: "QuestionAnswered"; readonly id: Hex }
  | { readonly name: "QuestionExpired"; readonly id: Hex };

/**
 * Decodes a log of the market.
 *
 * @param log Log of the market's address.
 * @param provider Whose questions count.
 * @returns Undefined for events that do not concern the provider, and those that this version does not know.
 */
export function decodeDomainEvent(log: RawLog, provider: Address): DomainEvent | undefined {
  let event: QueryMarketEvent | undefined;
  try {
    event = decodeQueryMarketLog(log);
  } catch {
    // Not an event of this version of the market: nothing that a decision could rest on.
  }
  switch (event?.name) {
    case "RootPublished":
    case "RootRevoked":
      return { name: event.name, dataset: event.args.dataset, root: event.args.root };
    case "QuestionAsked":
    case "QuestionAnswered":
    case "QuestionExpired": {
      const { id, provider: asked } = event.args;
      if (!isAddressEqual(asked, provider)) return undefined;
      return event.name === "QuestionAsked"
        ? { name: event.name, id, deadline: event.args.deadline }
        : { name: event.name, id };
    }
    default:
      return undefined;
  }
}

/** Whether an account is none. */
export function isZeroAddress(account: Address): boolean {
  return isAddressEqual(account, zeroAddress);
}
