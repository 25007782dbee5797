// A Geth that makes its own blocks, with a public chain's ID and block time. It has no peers, and looks for none.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ChainProfile } from "@quorate/chain/internal";
import { CREATE2_PROXY } from "@quorate/sdk/internal/directory";
import { freePorts, until } from "@quorate/testkit";
import {
  type Account,
  type Chain,
  createPublicClient,
  createWalletClient,
  fromRlp,
  type Hex,
  http,
  numberToHex,
  type PublicClient,
  parseEther,
  type Transport,
  toRlp,
  type WalletClient,
} from "viem";
import { generatePrivateKey, privateKeyToAccount, privateKeyToAddress } from "viem/accounts";
import { PROXY_CODE } from "../../../packages/sdk/src/chain/sending/deploy-singleton.ts";
import { getCondaProgram } from "../../../scripts/test/conda.ts";
import type { Running, User } from "../../../test/e2e/support/user.ts";
import { localChain } from "../../../test/integration/chain/anvil.ts";
import { buildOnce } from "../../../test/integration/pack/packed.ts";

const VERSION = "v1.17.10";

/** Geth's defaults on a public chain, which `--dev` would lower. */
export const BLOCK_GAS = 60_000_000n;
const MIN_TIP_WEI = 1_000_000;

/** How many recent blocks its indexes of transactions and logs cover, instead of 2,350,000. */
const INDEXED_BLOCKS = 64;

/** The tables of old blocks that `geth prune-history` truncates. */
const PRUNED_TABLES = ["bodies", "receipts"];
const INDEX_ENTRY_BYTES = 6;

type Wallet = WalletClient<Transport, Chain, Account>;

export type Geth = {
  readonly url: string;
  readonly public: PublicClient;
  /** Has all the coins at first. */
  readonly wallet: Wallet;
  getWallet(key: Hex): Wallet;
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Deletes all blocks so far with their receipts, and keeps their headers. It makes no more blocks afterwards. */
  pruneHistory(): Promise<void>;
};

/** Builds Geth unless it's in `.cache`, and returns the program's path. */
export async function installGeth(): Promise<string> {
  const install = (folder: string): unknown =>
    execFileSync(getCondaProgram("go-nocgo"), ["install", `github.com/ethereum/go-ethereum/cmd/geth@${VERSION}`], {
      env: { ...process.env, GOBIN: folder },
      stdio: ["ignore", 2, 2],
    });
  return join(await buildOnce("geth", install, VERSION.replaceAll(".", "-")), "geth");
}

export async function startGeth(user: User, { chainId, blockMs }: ChainProfile): Promise<Geth> {
  const cwd = join(user.folder, "geth");
  const key = generatePrivateKey();
  cpSync(await installGeth(), join(cwd, "geth"));
  await initialize(user, cwd, chainId, key);

  const port = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const settings = { chain: { ...localChain, id: chainId }, transport: http(url), pollingInterval: 500 };
  const client = createPublicClient(settings) as PublicClient;
  const getWallet = (key: Hex): Wallet => createWalletClient({ ...settings, account: privateKeyToAccount(key) });

  const line = [
    `./geth --datadir data --history.transactions ${INDEXED_BLOCKS} --history.logs ${INDEXED_BLOCKS}`,
    "--nodiscover --maxpeers 0 --nat none --ipcdisable",
    `--http --http.addr 127.0.0.1 --http.port ${port} --http.corsdomain '*'`,
  ].join(" ");
  let mode = `--dev --dev.period ${blockMs / 1_000} --miner.gasprice ${MIN_TIP_WEI}`;
  let running: Running;
  async function start(): Promise<void> {
    running = user.open(`${line} ${mode}`, { cwd });
    await running.waitFor(/HTTP server started/);
    // It refuses to look up transactions until it has indexed them.
    await until(async () => (await client.request({ method: "eth_syncing" } as never)) === false, {
      timeoutMs: 60_000,
    });
    assert.equal(await client.request({ method: "net_peerCount" }), "0x0");
  }

  async function pruneHistory(): Promise<void> {
    const firstKept = (await client.getBlockNumber({ cacheTime: 0 })) + 1n;
    const freezer = join(cwd, "data/geth/chaindata/ancient/chain");
    // Once a minute, Geth moves the final blocks there.
    const countFrozen = (): number => statSync(join(freezer, "receipts.cidx")).size / INDEX_ENTRY_BYTES - 1;
    await until(() => countFrozen() > firstKept, { what: "Geth's freezer", timeoutMs: 300_000, everyMs: 1_000 });

    const { hash } = await client.getBlock({ blockNumber: firstKept });
    await running.stop();
    for (const table of PRUNED_TABLES) setTail(join(freezer, `${table}.meta`), firstKept);

    // `--dev` can't open a pruned database. It also kept Geth from listening for peers.
    writeFileSync(join(cwd, "offline.toml"), '[Node.P2P]\nListenAddr = ""\nNoDial = true\n');
    mode = `--config offline.toml --networkid ${chainId} --authrpc.port 0 --history.chain ${firstKept}:${hash}`;
    await start();
  }

  await start();
  return {
    url,
    public: client,
    wallet: getWallet(key),
    getWallet,
    start,
    pruneHistory,
    stop: async () => void (await running.stop()),
  };
}

/**
 * Does to a table what `geth prune-history` does, which only runs once 90,000 more blocks have been made.
 *
 * @param file - The table's metadata: its version, tail and flush offset in RLP, padded with zeros.
 */
function setTail(file: string, tail: bigint): void {
  const padded = readFileSync(file);
  const listLength = (padded[0] as number) - 0xc0;
  const fields = fromRlp(padded.subarray(0, 1 + listLength)) as readonly Hex[];

  padded.set(toRlp(fields.with(1, numberToHex(tail)), "bytes"));
  writeFileSync(file, padded);
}

async function initialize(user: User, cwd: string, chainId: number, key: Hex): Promise<void> {
  async function run(line: string): Promise<string> {
    const { code, stdout, log } = await user.shell(`./geth ${line}`, { cwd });
    assert.equal(code, 0, log);
    return stdout;
  }

  const genesis = JSON.parse(await run("--dev dumpgenesis"));
  genesis.config.chainId = chainId;
  genesis.gasLimit = numberToHex(BLOCK_GAS);
  genesis.timestamp = numberToHex(Math.floor(Date.now() / 1_000));
  genesis.alloc[privateKeyToAddress(key)] = { balance: numberToHex(parseEther("1000000")) };
  genesis.alloc[CREATE2_PROXY] = { balance: "0x0", code: PROXY_CODE };

  writeFileSync(join(cwd, "genesis.json"), JSON.stringify(genesis));
  await run("--datadir data init genesis.json");
}
