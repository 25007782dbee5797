// Certificates, links and announcements that releases made with their own code, on a mock market. They never change.
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import type { CertificateAccepts } from "@quorate/sdk";
import type { ProgramSource } from "@quorate/sdk/node";
import { type Address, createPublicClient, custom, type Hex, numberToHex, type PublicClient } from "viem";

/** What a reader has. */
export type View = ({ readonly certificate: string } | { readonly linkFile: string }) & {
  /** The organizer's original table. */
  readonly table?: string;
};

/** What a reader requires, and whether they run the program again. */
export type Demand = Partial<CertificateAccepts> & { readonly again?: boolean };

/** What a sample's contracts store and have logged. */
export type Chain = {
  /** Results by the lowercase address and calldata. Under a selector alone is the result for any other arguments. */
  readonly calls: Readonly<Record<Address, Readonly<Record<Hex, Hex>>>>;
  readonly logs: readonly { readonly address: Address; readonly topics: readonly Hex[]; readonly blockNumber: Hex }[];
};

/** One job or link. */
export type Sample = {
  readonly release: string;
  readonly name: string;
  readonly views: readonly View[];
  readonly demands: Readonly<Record<string, Demand>>;
  readonly chain: Chain;
};

type Samples = {
  readonly market: { readonly chainId: number; readonly market: Address };
  /** They computed every job. */
  readonly providers: readonly Address[];
  readonly samples: readonly Sample[];
  /** A certificate as a file and as a link. */
  readonly certificateLinks: readonly { readonly release: string; readonly file: string; readonly link: string }[];
  /** The texts that organizers published, each with its rules hash. */
  readonly announcements: readonly { readonly release: string; readonly text: string; readonly rules: Hex }[];
  /** Calls with the hashes that 0.6.0 gave them. */
  readonly calls: readonly {
    readonly name: string;
    readonly source: ProgramSource;
    readonly rules: Hex;
    readonly packageHash?: Hex;
  }[];
  /** The second link's publisher has recorded a list that doesn't give the contract's root. */
  readonly rewardLinks: readonly { readonly linkFile: string; readonly chain: Chain }[];
};

export const released: Samples = JSON.parse(
  brotliDecompressSync(readFileSync(new URL("../../vectors/released-samples.json.br", import.meta.url))).toString(),
);

/** Blocks are a second apart, and each one's hash is its number. Block 100 has the time of drand's round 1,000. */
const GENESIS_TIME = 1_692_806_264;
const HEAD = 200;

type LogFilter = {
  readonly address?: Address;
  readonly topics?: readonly (Hex | readonly Hex[] | null)[];
  readonly fromBlock?: string;
  readonly toBlock?: string;
};

function toBlockNumber(tag: string = "latest"): number {
  if (tag === "earliest") return 0;
  return tag.startsWith("0x") ? Number(tag) : HEAD;
}

function findLogs({ logs }: Chain, { address, topics = [], fromBlock, toBlock }: LogFilter): Chain["logs"] {
  return logs.filter((log) => {
    const block = Number(log.blockNumber);
    const isInRange = block >= toBlockNumber(fromBlock) && block <= toBlockNumber(toBlock);
    const hasTopics = topics.every((wanted, at) => wanted === null || [wanted].flat().includes(log.topics[at] as Hex));
    return isInRange && hasTopics && (address === undefined || address.toLowerCase() === log.address);
  });
}

function getBlock(number: number): object | null {
  if (number > HEAD) return null;
  const [hash, timestamp] = [numberToHex(number, { size: 32 }), numberToHex(GENESIS_TIME + number)];
  return { number: numberToHex(number), hash, timestamp, transactions: [] };
}

function answer(chain: Chain, method: string, first: unknown): unknown {
  const findContract = (address: unknown) => chain.calls[String(address).toLowerCase() as Address];

  switch (method) {
    case "eth_chainId":
      return numberToHex(released.market.chainId);
    case "eth_blockNumber":
      return numberToHex(HEAD);
    case "eth_getBlockByNumber":
      return getBlock(toBlockNumber(first as string));
    case "eth_getCode":
      return findContract(first) === undefined ? "0x" : "0xfe";
    case "eth_getLogs":
      return findLogs(chain, first as LogFilter);
    case "eth_call": {
      const { to, data } = first as { readonly to: Address; readonly data: Hex };
      return findContract(to)?.[data] ?? findContract(to)?.[data.slice(0, 10) as Hex];
    }
    default:
      return undefined;
  }
}

/** Answers from a sample's state, and not from a recording, so a checker may ask in any order and for any range. */
export function createChainClient(chain: Chain): PublicClient {
  const request = async ({ method, params = [] }: { method: string; params?: readonly unknown[] }) => {
    const result = answer(chain, method, params[0]);
    if (result === undefined) throw new Error(`The sample has no answer to ${method} ${JSON.stringify(params)}`);
    return result;
  };
  return createPublicClient({ transport: custom({ request }, { retryCount: 0 }) }) as PublicClient;
}
