// A chain that can skip days, behind endpoints that prune. Hardhat runs it, since anvil would mine every skipped block.
import assert from "node:assert/strict";
import { Mutex } from "@quorate/core/internal";
import { CREATE2_PROXY } from "@quorate/sdk/internal/directory";
import { type AskNode, type LimitedNode, type NodeRules, startLimitedNode } from "@quorate/testkit";
import { createHardhatRuntimeEnvironment } from "hardhat/hre";
import { type Address, createPublicClient, custom, type Hex, numberToHex, type PublicClient } from "viem";
import { PROXY_CODE } from "../../../packages/sdk/src/chain/sending/deploy-singleton.ts";
import type { Scope } from "../../../test/e2e/presets/chain.ts";
import { BASE_FEE, FAUCET, PRESET } from "../succession/market.ts";

const DAY_S = 86_400;
const BLOCK_S = PRESET.blockMs / 1_000;
const MONTH_BLOCKS = (31 * DAY_S) / BLOCK_S;

/** Base's pruned snapshot keeps 31 days, and Geth 128 blocks of state. */
const PRUNING: NodeRules = { keepsLogs: MONTH_BLOCKS, keepsIndex: MONTH_BLOCKS, keepsState: 128, logRange: 10_000 };

/** Skipped blocks have no valid parent hash or state, so each skip ends with this many real ones. */
const REAL_BLOCKS = 400;

export type AgingChain = {
  /** Prunes nothing. It's for the scenario's own accounts. */
  readonly url: string;
  readonly public: PublicClient;
  /** How far its clock is ahead of the real one. */
  getAheadMs(): number;
  /** Starts one user's two endpoints. For pruned logs, one gives an error and the other an empty list. */
  addEndpoints(): Promise<readonly string[]>;
  /** The calls that these endpoints have had, by their URLs with spaces between them. */
  countCalls(urls: string): number;
  fund(address: Address): Promise<void>;
  skip(days: number): Promise<void>;
};

export async function startAgingChain(scope: Scope): Promise<AgingChain> {
  const ledger = await Ledger.create();
  const endpoints: LimitedNode[] = [];
  const miner = setInterval(() => void ledger.catchUp(), 250);
  scope.after(async () => {
    clearInterval(miner);
    await Promise.all(endpoints.map((endpoint) => endpoint.close()));
  });

  const addEndpoint = async (rules: NodeRules): Promise<string> => {
    const endpoint = await startLimitedNode(rules, ledger.answer);
    endpoints.push(endpoint);
    return endpoint.url;
  };
  const request = ({ method, params = [] }: { method: string; params?: unknown[] }) => ledger.answer(method, params);

  let users = 0;
  return {
    url: await addEndpoint({}),
    public: createPublicClient({ transport: custom({ request }, { retryCount: 0 }), cacheTime: 0 }),
    getAheadMs: () => ledger.aheadS * 1_000,
    addEndpoints() {
      // Clients prefer their first endpoint, so each kind is that for half of the users.
      const order = users++ % 2 === 0 ? [false, true] : [true, false];
      return Promise.all(order.map((prunesSilently) => addEndpoint({ ...PRUNING, prunesSilently })));
    },
    countCalls: (urls) =>
      endpoints.filter(({ url }) => urls.split(" ").includes(url)).reduce((sum, { counts }) => sum + counts.calls, 0),
    fund: async (address) => void (await ledger.ask("hardhat_setBalance", [address, numberToHex(FAUCET)])),
    skip: (days) => ledger.skip(days),
  };
}

/** Mines a block every two seconds of its own clock, and answers as a public chain's archive node would. */
class Ledger {
  readonly ask: AskNode;
  aheadS = 0;
  #head = 0;
  #time: number;
  /** The blocks with transactions. Hardhat would create every skipped block in order to search it for logs. */
  readonly #busyBlocks: number[] = [];
  readonly #mining = new Mutex();

  private constructor(ask: AskNode, time: number) {
    this.ask = ask;
    this.#time = time;
  }

  static async create(): Promise<Ledger> {
    const time = Math.floor(Date.now() / 1_000) - REAL_BLOCKS * BLOCK_S;
    const network = {
      type: "edr-simulated",
      chainId: PRESET.chainId,
      accounts: [] as never[],
      mining: { auto: false },
      initialDate: new Date(time * 1_000),
      allowBlocksWithSameTimestamp: true,
      gasEstimationMode: "topLevelSuccess",
    } as const;
    // With no artifacts in that folder, Hardhat doesn't load the project's large build info for stack traces.
    const paths = { artifacts: `${import.meta.dirname}/artifacts` };
    const hre = await createHardhatRuntimeEnvironment({ networks: { network }, paths }, {}, import.meta.dirname);
    const { provider } = await hre.network.create("network");

    const ledger = new Ledger((method, params) => provider.request({ method, params }).catch(throwRpcError), time);
    await ledger.ask("hardhat_setCode", [CREATE2_PROXY, PROXY_CODE]);
    await ledger.catchUp();
    return ledger;
  }

  catchUp(): Promise<void> {
    return this.#mining.run(async () => {
      while (this.#time + BLOCK_S <= Date.now() / 1_000 + this.aheadS) await this.#mine();
    });
  }

  async skip(days: number): Promise<void> {
    await this.#mining.run(async () => {
      // A transaction that is still pending mustn't land in a skipped block.
      await this.#mine();
      await this.ask("hardhat_mine", [numberToHex((days * DAY_S) / BLOCK_S - REAL_BLOCKS), numberToHex(BLOCK_S)]);

      const { number, timestamp } = await this.#getBlock("latest");
      this.#head = Number(number);
      this.#time = Number(timestamp);
      this.aheadS += days * DAY_S;
    });
    await this.catchUp();
  }

  readonly answer: AskNode = async (method, params) => {
    if (!/^(eth|net|web3)_/.test(method)) throw { code: -32_601, message: `the method ${method} does not exist` };
    if (method === "eth_blockNumber") return numberToHex(this.#head);
    if (method === "eth_maxPriorityFeePerGas") return numberToHex(BASE_FEE / 10n);
    if (method === "eth_gasPrice") return numberToHex(BASE_FEE + BASE_FEE / 10n);
    if (method === "eth_getLogs") return await this.#getLogs(params[0] as Filter);
    if (method === "eth_getBlockReceipts") return await this.#getReceipts(params[0] as string);

    const finalized = numberToHex(this.#head - PRESET.depth);
    const resolveTag = (param: unknown): unknown => (param === "finalized" || param === "safe" ? finalized : param);
    return await this.ask(method, params.map(resolveTag));
  };

  async #mine(): Promise<void> {
    // Empty blocks would let the base fee fall to nothing.
    await this.ask("hardhat_setNextBlockBaseFeePerGas", [numberToHex(BASE_FEE)]);
    this.#time += BLOCK_S;
    await this.ask("evm_mine", [this.#time]);

    const { number, transactions } = await this.#getBlock("latest");
    if (transactions.length > 0) this.#busyBlocks.push(Number(number));
    this.#head = Number(number);
  }

  async #getBlock(block: string): Promise<Block> {
    const method = block.length === 66 ? "eth_getBlockByHash" : "eth_getBlockByNumber";
    return ((await this.ask(method, [block, false])) as Block | null) ?? assert.fail(`unknown block ${block}`);
  }

  async #getLogs(filter: Filter): Promise<unknown> {
    if (filter.blockHash !== undefined) return await this.ask("eth_getLogs", [filter]);

    const parse = (block = "latest"): number => (block.startsWith("0x") ? Number(block) : this.#head);
    const blocks = this.#busyBlocks.filter(
      (block) => block >= parse(filter.fromBlock) && block <= parse(filter.toBlock),
    );
    const search = (block: Hex) => this.ask("eth_getLogs", [{ ...filter, fromBlock: block, toBlock: block }]);
    return (await Promise.all(blocks.map((block) => search(numberToHex(block))))).flat();
  }

  async #getReceipts(block: string): Promise<unknown> {
    const { transactions } = await this.#getBlock(block);
    return await Promise.all(transactions.map((hash) => this.ask("eth_getTransactionReceipt", [hash])));
  }
}

type Block = { readonly number: Hex; readonly timestamp: Hex; readonly transactions: readonly Hex[] };

type Filter = { readonly fromBlock?: string; readonly toBlock?: string; readonly blockHash?: string };

/** In its own process, Hardhat throws a revert without JSON-RPC's code. */
function throwRpcError({ code, message, data }: { code?: number; message: string; data?: unknown }): never {
  const revertData = typeof data === "string" ? data : Object(data).data;
  throw revertData === undefined ? { code, message } : { code: 3, message: "execution reverted", data: revertData };
}
