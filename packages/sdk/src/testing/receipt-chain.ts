// A mock market whose chain has real receipt tries, and can prune them.
import { jobMarketAbi } from "@quorate/abi";
import { jobIdOf } from "@quorate/core";
import { testAddress, testHash } from "@quorate/testkit";
import {
  createPublicClient,
  custom,
  getAbiItem,
  type Hex,
  numberToHex,
  type PublicClient,
  RpcRequestError,
  toEventSelector,
} from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { CertificateEvidence } from "../chain/evidence/evidence.ts";
import { encodeReceipt, type ReceiptLog, type RpcReceipt } from "../chain/evidence/receipt.ts";
import { buildReceiptTrie } from "../chain/evidence/trie.ts";
import { type MockJobMarket, mockJobMarket } from "../client/mock/index.ts";
import { type Certificate, parseCertificate } from "../verify/parse/certificate.ts";

/** Replaces an endpoint's answers, by method. Each gets the honest answer and the call's parameters. */
export type Answers = Readonly<Record<string, (honest: never, params: readonly unknown[]) => unknown>>;

/** Changes the receipt that has the job's event. */
export type ReceiptChange = (receipt: RpcReceipt) => Partial<RpcReceipt>;

export type ReceiptChain = {
  readonly market: MockJobMarket;
  readonly jobId: Hex;
  /** Without evidence. */
  readonly certificate: Certificate;
  readonly evidence: CertificateEvidence;
  /** The methods that were called. */
  readonly calls: string[];
  /** Its transport can also be one of several. */
  endpoint(answers?: Answers): ReturnType<typeof custom>;
  client(answers?: Answers): MarketClient;
};

export const HEAD = 1_000_000;
export const SETTLED_AT = 1_700_000_002;

/** How Geth refuses history that it has dropped. */
export function refusePruned(): never {
  throw new RpcRequestError({ body: {}, url: "", error: { code: 4444, message: "pruned history unavailable" } });
}

/** @param place Of the job's receipt among the three of each block. */
export async function buildReceiptChain(
  changes: { readonly opened?: ReceiptChange; readonly settled?: ReceiptChange } = {},
  place = 1,
): Promise<ReceiptChain> {
  const market = mockJobMarket();
  const certificate = parseCertificate(market.certificate("42\n"));
  const jobId = jobIdOf(certificate.request, market.accepts);

  const buildBlock = async (name: "opened" | "settled") => {
    const number = certificate.blocks[name];
    const logs = (await readLogs(market, jobId, name)).map((log) => ({ ...log, address: market.accepts.market }));
    const other = { address: testAddress(7), topics: [testHash(number)], data: "0x" } as const;

    const receipts = [0, 1, 2].map((index): RpcReceipt => {
      const fields = { type: "0x2", status: "0x1", logsBloom: `0x${"00".repeat(256)}` } as const;
      const receipt = {
        ...fields,
        blockHash: testHash(number),
        cumulativeGasUsed: numberToHex(index + 1),
        logs: [other],
      };
      if (index !== place) return receipt;

      const own = { ...receipt, logs: [other, ...logs] };
      return { ...own, ...changes[name]?.(own) };
    });
    return { number, receipts, trie: buildReceiptTrie(receipts.map(encodeReceipt)) };
  };
  const [opened, settled] = [await buildBlock("opened"), await buildBlock("settled")];

  const answer = async (method: string, params: readonly unknown[]): Promise<unknown> => {
    const number = params[0] === "latest" ? HEAD : Number(params[0]);
    const block = [opened, settled].find((each) => each.number === number);

    if (method === "eth_getLogs" && Object(params[0]).topics === undefined) return opened.receipts[0]?.logs;
    if (method === "eth_getBlockReceipts") return block?.receipts ?? [];
    if (method === "eth_getTransactionReceipt") return [...opened.receipts, ...settled.receipts][number - 3];
    if (method !== "eth_getBlockByNumber" && method !== "eth_getHeaderByNumber")
      return await market.client.request({ method, params } as never);

    if (number > HEAD) return null;
    return {
      number: numberToHex(number),
      hash: testHash(number),
      timestamp: numberToHex(SETTLED_AT - settled.number + number),
      receiptsRoot: block?.trie.root ?? testHash(0),
      logsBloom: `0x${(block === undefined ? "00" : "01").repeat(256)}`,
      transactions: block?.receipts.map((_, index) => testHash(3 * number + index)) ?? [],
    };
  };

  const calls: string[] = [];
  const endpoint = (answers: Answers = {}): ReturnType<typeof custom> => {
    const request = async ({ method, params = [] }: { method: string; params?: unknown[] }): Promise<unknown> => {
      calls.push(method);
      const honest = await answer(method, params);
      return method in answers ? answers[method]?.(honest as never, params) : honest;
    };
    return custom({ request }, { retryCount: 0 });
  };

  return {
    market,
    jobId,
    certificate,
    evidence: { opened: opened.trie.prove(place), settled: settled.trie.prove(place) },
    calls,
    endpoint,
    client: (answers) => ({
      ...market.accepts,
      public: createPublicClient({ transport: endpoint(answers) }) as PublicClient,
    }),
  };
}

function readLogs({ client }: MockJobMarket, jobId: Hex, name: "opened" | "settled"): Promise<readonly ReceiptLog[]> {
  const event = getAbiItem({ abi: jobMarketAbi, name: name === "opened" ? "JobOpened" : "JobSettled" });
  const filter = { topics: [toEventSelector(event), jobId], fromBlock: "0x0", toBlock: numberToHex(HEAD) };
  return client.request({ method: "eth_getLogs", params: [filter] } as never);
}
