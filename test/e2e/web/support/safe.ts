// A stand-in for Safe's web app: it frames an app, and answers the messages of the Safe Apps SDK.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { type Address, createWalletClient, getAddress, type Hex, http, parseAbi } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { deployAccount } from "./contract-account.ts";
import type { WebMarket } from "./local-market.ts";
import { assertPublic } from "./public-signatures.ts";

/** What the first owner has proposed. It has a transaction hash once it's executed. */
type Proposal = { readonly safeTxHash: Hex; readonly txs: readonly { to: Address; data: Hex }[]; txHash?: Hex };

/** A Safe with two owners, and its page. */
export type Safe = AsyncDisposable & {
  readonly address: Address;
  readonly origin: string;
  readonly proposals: readonly Proposal[];
  /** The hashes that the app has asked about. */
  readonly polled: ReadonlySet<Hex | undefined>;
  /** Whether the first owner closes the next prompts. */
  isRejecting: boolean;
  /** The second owner confirms and executes the latest proposal. Returns the transaction's hash. */
  execute(): Promise<Hex>;
};

/** The app's address is this page's query. The sandbox is Safe's. */
const PAGE = `<!doctype html><html lang="en"><title>Safe</title><link rel="icon" href="data:,">
<iframe name="app" title="App" style="position: fixed; inset: 0; width: 100%; height: 100%; border: 0" sandbox="allow-scripts
  allow-same-origin allow-popups allow-popups-to-escape-sandbox allow-forms allow-downloads"></iframe>
<script>
  const frame = document.querySelector("iframe");
  addEventListener("message", async ({ source, data }) => {
    if (source !== frame.contentWindow) return;
    const answer = await (await fetch("/", { method: "POST", body: JSON.stringify(data) })).json();
    source.postMessage({ id: data.id, version: "9.1.0", ...answer }, "*");
  });
  frame.src = decodeURIComponent(location.search.slice(1));
</script></html>`;

const abi = parseAbi(["function executeAll(address[] targets, bytes[] data)"]);

/** Deploys an account with test dollars and no gas money, and serves its page on another site than the app's. */
export async function startSafe(market: WebMarket): Promise<Safe> {
  const owner = createWalletClient({ account: privateKeyToAccount(generatePrivateKey()), transport: http(market.rpc) });
  const address = getAddress(await deployAccount(market, owner.account.address));
  await market.fund(owner.account.address, 0);
  await market.fund(address, 5_000);
  const proposals: Proposal[] = [];
  const signed: string[] = [];
  const polled = new Set<Hex>();
  const methods: Readonly<Record<string, (params: never) => unknown>> = {
    getSafeInfo: () => ({ safeAddress: address, chainId: market.network.chainId, threshold: 2, isReadOnly: false }),
    sendTransactions({ txs }: Proposal) {
      if (safe.isRejecting) throw new Error("Transaction was rejected");
      const safeTxHash = generatePrivateKey();
      proposals.push({ safeTxHash, txs });
      return { safeTxHash };
    },
    getTxBySafeTxHash({ safeTxHash }: Proposal) {
      polled.add(safeTxHash);
      const found = proposals.find((proposal) => proposal.safeTxHash === safeTxHash);
      if (found === undefined) throw new Error("Not Found");
      return { txStatus: found.txHash ? "SUCCESS" : "AWAITING_CONFIRMATIONS", txHash: found.txHash ?? null };
    },
    rpcCall: ({ call, params }: { call: string; params: unknown }) =>
      market.client.request({ method: call, params } as never),
  };
  const server = createServer(async (request, response) => {
    if (request.method === "GET") return void response.setHeader("content-type", "text/html").end(PAGE);
    try {
      const { method, params } = (await json(request)) as { method: string; params: never };
      if (method.startsWith("sign")) signed.push(Object(params).typedData?.primaryType ?? method);
      assert.ok(methods[method], `Safe has no method ${method}`);
      response.end(JSON.stringify({ success: true, data: await methods[method](params) }));
    } catch (error) {
      response.end(JSON.stringify({ success: false, error: (error as Error).message }));
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const safe: Safe = {
    address,
    origin: `http://localhost:${(server.address() as AddressInfo).port}`,
    proposals,
    polled,
    isRejecting: false,
    async execute() {
      const proposal = proposals.at(-1);
      assert.ok(proposal && !proposal.txHash);
      const args = [proposal.txs.map(({ to }) => to), proposal.txs.map(({ data }) => data)] as const;
      const hash = await owner.writeContract({ address, abi, functionName: "executeAll", args, chain: null });
      assert.equal((await market.client.waitForTransactionReceipt({ hash })).status, "success");
      proposal.txHash = hash;
      return hash;
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
      assertPublic(signed, "The Safe's service");
    },
  };
  return safe;
}
