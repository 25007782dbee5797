import { queryMarketAbi } from "@quorate/abi";
import { type RawLog, readDataFeePerGas, revertData, withTimeout } from "@quorate/chain/internal";
import type { Address, Hex, MarketDomain, QuestionStatus, Quote } from "@quorate/core/internal";
import { RetryableError, recoverSigner } from "@quorate/core/internal";
import { decodeQueryMarketLog, type QueryMarketEvent } from "@quorate/sdk/internal/actions";
import { encodeState } from "@quorate/service/internal";
import {
  encodeFunctionData,
  isAddressEqual,
  isErc6492Signature,
  keccak256,
  type PublicClient,
  parseAbi,
  zeroAddress,
} from "viem";

/** What `isValidSignature` returns for a valid signature. */
const ERC1271_VALID = "0x1626ba7e".padEnd(66, "0");

/** A dataset's on-chain registration. */
export type ChainDataset = {
  /** The zero address if it isn't registered. */
  readonly provider: Address;
  /** How long a superseded root can still be queried, in seconds. */
  readonly graceS: number;
  readonly publisher: Address;
};

/** Limits that a provider set for an agent. */
export type Authorization = {
  /** Maximum bond per quote, in base units. */
  readonly maxBond: bigint;
  /** Minimum window of a quote, in seconds. */
  readonly minWindow: number;
  /** In Unix seconds. */
  readonly validUntil: number;
};

/**
 * A nullifier's state across RPC endpoints. `used` means that more than half of all endpoints have it, so it's safe to
 * persist. `free` means that most responding endpoints don't. Otherwise it's `unsure`.
 */
export type NullifierState = "used" | "free" | "unsure";

/** A question's on-chain state. `deadline` is in Unix seconds, and zero unless it's pending. */
export type QuestionState = { readonly status: QuestionStatus; readonly deadline: number };

/** A root's on-chain state. Times are in Unix seconds, and zero if it hasn't happened. */
export type RootState = { readonly publishedAt: number; readonly supersededAt: number; readonly revoked: boolean };

/**
 * The chain state that the agent reads besides events. It queries every endpoint, so two honest ones outvote a liar.
 */
export type ChainReader = {
  dataset(dataset: Hex): Promise<ChainDataset>;
  question(quote: Pick<Quote, "provider" | "query">, block: number): Promise<QuestionState>;
  root(dataset: Hex, root: bigint, block: number): Promise<RootState>;
  /** The provider's bonds that pending questions lock, in base units. */
  locked(token: Address, owner: Address, block: number): Promise<bigint>;
  /** `EXTCODEHASH` of a verifier; undefined when there is no code. */
  codeHash(verifier: Address): Promise<Hex | undefined>;
  /** The provider's available balance in the market, in base units. */
  free(token: Address, owner: Address): Promise<bigint>;
  /** An agent's authorization for a token. `validUntil` is zero if there is none. */
  authorization(provider: Address, agent: Address, token: Address): Promise<Authorization>;
  /** The part of the provider's balance that an agent's signatures can't lock, in base units. */
  reserve(provider: Address, agent: Address, token: Address): Promise<bigint>;
  nullifier(provider: Address, nullifier: bigint): Promise<NullifierState>;
  /** Whether an account signed a digest: an EOA, or a contract by ERC-1271. */
  isSigned(account: Address, digest: Hex, signature: Hex): Promise<boolean>;
  /** Native balance in wei. */
  gasBalance(account: Address): Promise<bigint>;
  /** Current gas price in wei. */
  gasPrice(): Promise<bigint>;
  /** A rollup's L1 data fee, in wei per unit of gas. Zero if omitted. */
  dataFeePerGas?(): Promise<bigint>;
};

/** How long to wait for the other endpoints after the first response. */
const STRAGGLER_TIMEOUT_MS = 1_000;
/** How long to wait for the first response. */
const REQUEST_TIMEOUT_MS = 10_000;

/**
 * Creates a reader for the query market.
 *
 * @param clients One per RPC endpoint, preferred first.
 * @param agreement How many must agree on the state after a gap. Default: the follower's.
 */
export function createChainReader(
  clients: readonly PublicClient[],
  domain: MarketDomain,
  agreement: number = clients.length < 3 ? 1 : 2,
): ChainReader {
  const market = { address: domain.market, abi: queryMarketAbi } as const;
  const at = (block: number) => ({ ...market, blockNumber: BigInt(block) });
  const poll = createPoll(clients);
  /** The most common response. Ties go to the preferred endpoints. */
  const readMajority = async <T>(question: (client: PublicClient) => Promise<T>): Promise<T> => {
    const groups = [...Map.groupBy(await poll(question), (answer) => encodeState(answer)).values()];
    const [most] = groups.reduce((best, group) => (group.length > best.length ? group : best));
    return most as T;
  };
  /** A gap's state takes the place of its events, so one endpoint's word never outweighs another's. */
  const readAgreed = async <T>(question: (client: PublicClient) => Promise<T>): Promise<T> => {
    const answers = await poll(question);
    const groups = [...Map.groupBy(answers, (answer) => encodeState(answer)).values()];
    const agreed = groups.find(({ length }) => length >= agreement && 2 * length > answers.length);
    if (agreed !== undefined) return agreed[0] as T;
    throw new RetryableError(
      "NODES_DISAGREE",
      "Too few RPC endpoints agree on the contract's state. Check their URLs.",
    );
  };
  /** The balance that at least half of the endpoints confirm, so that no promise relies on just one. */
  const readConfirmedBalance = async (question: (client: PublicClient) => Promise<bigint>): Promise<bigint> => {
    const amounts = (await poll(question)).toSorted(ascending);
    return amounts[Math.ceil(amounts.length / 2) - 1] as bigint;
  };
  const readMedian = async (question: (client: PublicClient) => Promise<bigint>): Promise<bigint> => {
    const prices = (await poll(question)).toSorted(ascending);
    return prices[Math.floor(prices.length / 2)] as bigint;
  };
  return {
    dataset: async (dataset) => {
      const [provider, graceS, publisher] = await readMajority((client) =>
        client.readContract({ ...market, functionName: "datasetOf", args: [dataset] }),
      );
      return { provider, graceS, publisher };
    },
    question: async ({ provider, query }, block) => {
      const [status, deadline] = await readAgreed((client) =>
        client.readContract({ ...at(block), functionName: "questionOf", args: [provider, query] }),
      );
      return { status: status as QuestionStatus, deadline };
    },
    root: async (dataset, root, block) => {
      const [publishedAt, supersededAt, revoked] = await readAgreed((client) =>
        client.readContract({ ...at(block), functionName: "rootOf", args: [dataset, root] }),
      );
      return { publishedAt, supersededAt, revoked };
    },
    locked: async (token, owner, block) => {
      const [, locked] = await readMajority((client) =>
        client.readContract({ ...at(block), functionName: "accountOf", args: [token, owner] }),
      );
      return locked;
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

      // A new smart account has no code yet, and its signature says how to deploy it (ERC-6492).
      const code = await readMajority((client) => client.getCode({ address: account }));
      const isContract = (code !== undefined && code !== "0x") || isErc6492Signature(signature);
      if (!isContract) return false;

      if (signature === "0x") return readMajority((client) => isApprovedOnChain(client, account, digest));
      return readMajority((client) => client.verifyHash({ address: account, hash: digest, signature }));
    },
    gasBalance: (account) => readConfirmedBalance((client) => client.getBalance({ address: account })),
    gasPrice: () => readMedian((client) => client.getGasPrice()),
    dataFeePerGas: () => readMedian((client) => readDataFeePerGas(client)),
  };
}

/** Whether a contract accepts an empty signature, as a Safe does after signing on chain. viem refuses to ask. */
async function isApprovedOnChain(client: PublicClient, account: Address, digest: Hex): Promise<boolean> {
  const abi = parseAbi(["function isValidSignature(bytes32, bytes) view returns (bytes4)"]);
  const data = encodeFunctionData({ abi, args: [digest, "0x"] });
  try {
    const result = await client.request({ method: "eth_call", params: [{ to: account, data }, "latest"] });
    return result === ERC1271_VALID;
  } catch (error) {
    if (revertData(error) !== undefined) return false;
    throw error;
  }
}

function ascending(a: bigint, b: bigint): number {
  return Number(a - b);
}

/**
 * Creates a function that queries all endpoints at once, and returns at least one response, in endpoint order. A slow
 * endpoint is awaited once, and then not until it has responded again. Unlike `quorumTransport` in `@quorate/chain`, it
 * returns even if endpoints disagree: a bond may be at stake, and each query has a safe answer.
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

/** A market event that the agent handles, tagged by `name`. */
export type DomainEvent =
  | { readonly name: "RootPublished" | "RootRevoked"; readonly dataset: Hex; readonly root: bigint }
  | { readonly name: "QuestionAsked"; readonly id: Hex; readonly deadline: number }
  | { readonly name: "QuestionAnswered"; readonly id: Hex }
  | { readonly name: "QuestionExpired"; readonly id: Hex };

/** Decodes a market log. Returns undefined for unknown events and those about other providers. */
export function decodeDomainEvent(log: RawLog, provider: Address): DomainEvent | undefined {
  let event: QueryMarketEvent | undefined;
  try {
    event = decodeQueryMarketLog(log);
  } catch {
    // Unknown to this version of the market, so no decision depends on it.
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

export function isZeroAddress(account: Address): boolean {
  return isAddressEqual(account, zeroAddress);
}
