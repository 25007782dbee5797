// A chain that grows in real time, with verifiable header hashes and a deposit in some blocks.
import { type ChainProfile, headerHash, type RpcHeader } from "@quorate/chain/internal";
import { type AskNode, seededRandom } from "@quorate/testkit";
import type { Address, Hex } from "viem";
import { jobLog, markets } from "../../../packages/web/app/market/testing.ts";

export type SimulatedChain = {
  readonly market: Address;
  readonly ask: AskNode;
  /** The current block number. */
  head(): number;
  /** Blocks with a deposit in an inclusive range. */
  deposits(from: number, to: number): readonly number[];
};

/** Blocks between deposits. */
const DEPOSIT_EVERY = 37;
const word = (value: number): Hex => `0x${value.toString(16).padStart(64, "0")}`;
const hex = (value: number): Hex => `0x${value.toString(16)}`;

/** Creates a chain that starts with `history` blocks. */
export function simulateChain({ chainId, blockMs }: ChainProfile, history: number): SimulatedChain {
  const begun = Date.now() - history * blockMs;
  const blocks: RpcHeader[] = [];
  const byHash = new Map<string, number>();
  const { next } = seededRandom(chainId);
  const head = (): number => Math.floor((Date.now() - begun) / blockMs);
  const hasDeposit = (number: number): boolean => number > 0 && number % DEPOSIT_EVERY === 0;
  // As on a busy chain, the bloom filter of every eighth block matches everything.
  const bloom = (number: number): Hex => {
    const bytes = Array.from({ length: 256 }, () => (hasDeposit(number) ? 255 : Math.floor(next() * 256)));
    return `0x${Buffer.from(bytes).toString("hex")}`;
  };
  const at = (number: number): RpcHeader => {
    while (blocks.length <= number) {
      const height = blocks.length;
      const header = {
        parentHash: blocks.at(-1)?.hash ?? word(0),
        sha3Uncles: word(1),
        miner: `0x${"00".repeat(20)}`,
        stateRoot: word(height),
        transactionsRoot: word(2),
        receiptsRoot: word(3),
        logsBloom: bloom(height),
        difficulty: "0x0",
        number: hex(height),
        gasLimit: "0x1c9c380",
        gasUsed: "0x0",
        extraData: "0x",
        timestamp: hex(Math.floor((begun + height * blockMs) / 1_000)),
        mixHash: word(4),
        nonce: "0x0000000000000000",
        baseFeePerGas: "0x3b9aca00",
      } as unknown as RpcHeader;
      const block = { ...header, hash: headerHash(header) as Hex };
      blocks.push(block);
      byHash.set(block.hash, height);
    }
    return blocks[number] as RpcHeader;
  };
  const logsOf = (number: number): readonly object[] => {
    if (!hasDeposit(number)) return [];
    const account = `0x${number.toString(16).padStart(40, "0")}`;
    const deposit = { account, token: account, payer: account, amount: 1n };
    const { address, topics, data } = jobLog("Deposited", deposit, number);
    const place = { blockNumber: hex(number), blockHash: at(number).hash, logIndex: "0x0", transactionIndex: "0x0" };
    return [{ address, topics, data, ...place, transactionHash: word(number) }];
  };
  const range = (from: number, to: number): readonly number[] =>
    Array.from({ length: Math.max(0, Math.min(to, head()) - from + 1) }, (_, index) => from + index);

  return {
    market: markets.market,
    head,
    deposits: (from, to) => range(from, to).filter(hasDeposit),
    async ask(method, params) {
      const [first] = params;
      const known = byHash.get(String(typeof first === "object" ? (first as { blockHash?: string }).blockHash : first));
      switch (method) {
        case "eth_chainId":
          return hex(chainId);
        case "eth_blockNumber":
          return hex(head());
        case "eth_getBlockByNumber":
          if (first === "latest") return at(head());
          return at(first === "finalized" ? Math.max(0, head() - 64) : Number(first));
        case "eth_getBlockByHash":
          return known === undefined ? null : at(known);
        case "eth_getBlockReceipts":
          return known === undefined ? null : [{ logs: logsOf(known) }];
        case "eth_getLogs": {
          const { fromBlock, toBlock, blockHash } = first as Record<string, string>;
          if (blockHash === undefined) return range(Number(fromBlock), Number(toBlock)).flatMap(logsOf);
          if (known === undefined) throw { code: -32_000, message: "unknown block" };
          return logsOf(known);
        }
        default:
          throw { code: -32_601, message: `no ${method} here` };
      }
    },
  };
}
