// What still works once Geth has dropped its history, and whether the tests' simulated endpoints answer as it does.
import assert from "node:assert/strict";
import { parseRpcLimitError } from "@quorate/chain";
import { startLimitedNode } from "@quorate/testkit";
import { type Address, createPublicClient, type Hex, http, numberToHex, TransactionNotFoundError } from "viem";
import type { Geth } from "./geth.ts";
import type { Market } from "./market.ts";
import { checkCertificates } from "./work.ts";

/** An event whose block, receipt and state Geth has dropped. */
type OldLog = { readonly address: Address; readonly blockNumber: bigint } & Record<
  "blockHash" | "transactionHash",
  Hex
>;

type Call = readonly [method: string, ...params: unknown[]];

/** It has to come last, since Geth makes no more blocks afterwards. */
export async function checkWithoutHistory(market: Market, certificates: readonly string[]): Promise<void> {
  const { geth, contracts, getParty } = market;
  const { deployments } = JSON.parse(await getParty("Aurora").run("quorate network export"));
  await assert.rejects(geth.public.getTransaction({ hash: deployments.market }), TransactionNotFoundError);
  await getParty("Lender").run("quorate network verify-bytecode");

  const [log = assert.fail()] = await geth.public.getLogs({ address: contracts.market, fromBlock: 0n });
  await geth.pruneHistory();
  await checkPrunedAnswers(geth, log);
  await checkCertificates(market, certificates, "");
}

/** Compares Geth's answers with those of a simulated endpoint, whose own chain has everything. */
async function checkPrunedAnswers({ url }: Geth, log: OldLog): Promise<void> {
  const { address, blockHash, transactionHash } = log;
  const block = numberToHex(log.blockNumber);
  const refused: readonly Call[] = [
    ["eth_getLogs", { fromBlock: block, toBlock: block }],
    ["eth_getLogs", { blockHash }],
    ["eth_getBlockByNumber", block, false],
    ["eth_getBlockByHash", blockHash, false],
    ["eth_getBlockReceipts", block],
    ["eth_getTransactionByBlockNumberAndIndex", block, "0x0"],
    ["eth_getCode", address, block],
  ];
  const unknown: readonly Call[] = [
    ["eth_getTransactionByHash", transactionHash],
    ["eth_getTransactionReceipt", transactionHash],
  ];

  const simulated = await startLimitedNode({ keeps: 1, keepsState: 1 }, async (method) =>
    method === "eth_blockNumber" ? numberToHex(log.blockNumber + 1_000n) : { number: block, blockNumber: block },
  );
  try {
    for (const call of [...refused, ...unknown]) {
      const real = await ask(url, call);
      assert.deepEqual(await ask(simulated.url, call), real, call[0]);
      assert.equal(real?.kind, refused.includes(call) ? "pruned" : undefined, call[0]);
    }
  } finally {
    await simulated.close();
  }
}

/** Returns the result, or the error as Quorate reads it. */
async function ask(url: string, [method, ...params]: Call): Promise<Readonly<Record<string, unknown>> | null> {
  try {
    return await createPublicClient({ transport: http(url, { retryCount: 0 }) }).request({ method, params } as never);
  } catch (error) {
    const { code, details } = error as { readonly code: number; readonly details: string };
    return { code, message: details.replace(/[0-9a-f]{64}/, "ROOT"), kind: parseRpcLimitError(error)?.kind };
  }
}
