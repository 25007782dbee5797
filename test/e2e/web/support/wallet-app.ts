// A wallet app made with WalletConnect's own client, and a stand-in for the relay between it and the web app.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { SignClient } from "@walletconnect/sign-client";
import { createWalletClient, type Hex, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type WebSocket, WebSocketServer } from "ws";
import { assertPublic } from "./public-signatures.ts";

/** The app's settings for this relay, and the wallet at its other end. */
export type WalletApp = AsyncDisposable & {
  readonly settings: { readonly projectId: string; readonly relayUrl: string };
  /** What the wallet was told about the site that paired with it. */
  readonly peers: readonly { readonly url: string }[];
  /** Every frame that the relay has received. */
  readonly frames: readonly string[];
  /** The type of the signed message, for each signature that can be read in those frames. */
  listExposed(): readonly string[];
  /** Whether its owner declines the next prompts. */
  isRejecting: boolean;
  /** Takes a `wc:` link, as from a QR code. */
  pair(uri: string): Promise<void>;
};

type Params = Readonly<Record<string, string>> & { readonly topics?: readonly string[] };

/** Passes each message to a topic's other subscribers, also to those that come later. */
async function startRelay(frames: string[]): Promise<WebSocketServer> {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  const subscribers = new Map<string, Set<WebSocket>>();
  let mailbox: { readonly topic: string; readonly message: string; readonly from: WebSocket }[] = [];
  let nextId = Date.now() * 1_000;
  const deliver = (): void => {
    mailbox = mailbox.filter(({ topic, message, from }) => {
      const others = [...(subscribers.get(topic) ?? [])].filter((each) => each !== from && each.readyState === 1);
      const params = { id: topic, data: { topic, message, publishedAt: Date.now() } };
      for (const other of others)
        other.send(JSON.stringify({ jsonrpc: "2.0", id: nextId++, method: "irn_subscription", params }));
      return others.length === 0;
    });
  };
  server.on("connection", (socket) => {
    const subscribe = (topic = ""): string => {
      subscribers.set(topic, (subscribers.get(topic) ?? new Set()).add(socket));
      return topic;
    };
    const publish = (topic = "", message = ""): boolean => mailbox.push({ topic, message, from: socket }) > 0;
    const methods: Readonly<Record<string, (params: Params) => unknown>> = {
      irn_subscribe: ({ topic }) => subscribe(topic),
      irn_batchSubscribe: ({ topics = [] }) => topics.map((topic) => subscribe(topic)),
      irn_unsubscribe: ({ topic = "" }) => subscribers.get(topic)?.delete(socket) ?? true,
      irn_publish: ({ topic, message }) => publish(topic, message),
      wc_proposeSession: ({ pairingTopic, sessionProposal }) => publish(subscribe(pairingTopic), sessionProposal),
      wc_approveSession: ({ pairingTopic, sessionTopic, sessionProposalResponse, sessionSettlementRequest }) =>
        publish(pairingTopic, sessionProposalResponse) && publish(subscribe(sessionTopic), sessionSettlementRequest),
    };
    socket.on("message", (text) => {
      frames.push(String(text));
      // IDs have more digits than a number holds.
      const { id, method, params } = JSON.parse(String(text).replace(/"id":(\d+)/, '"id":"$1"'));
      if (method === undefined) return;
      socket.send(`{"jsonrpc":"2.0","id":${id},"result":${JSON.stringify(methods[method]?.(params) ?? true)}}`);
      deliver();
    });
  });
  await once(server, "listening");
  return server;
}

/**
 * Starts the relay, and a wallet that signs typed data with a key. Disposing of it fails the test if a secret may follow
 * from the relay's frames, or if the wallet was even asked for such a signature.
 *
 * @param rpc - Where the wallet sends transactions, if it has to.
 */
export async function startWalletApp(privateKey: Hex, chainId: number, rpc?: string): Promise<WalletApp> {
  const account = privateKeyToAccount(privateKey);
  const frames: string[] = [];
  const relay = await startRelay(frames);
  const settings = { projectId: "0".repeat(32), relayUrl: `ws://127.0.0.1:${(relay.address() as AddressInfo).port}` };
  const client = await SignClient.init({
    ...settings,
    metadata: { name: "Pocket Wallet", description: "", url: "http://wallet.localhost", icons: [] },
    storageOptions: { database: ":memory:" },
    customStoragePrefix: crypto.randomUUID(),
    telemetryEnabled: false,
    logger: "silent",
  });
  // It would ask WalletConnect's servers about the site.
  client.core.verify.resolve = async () => ({ origin: "" });
  const peers: { readonly url: string }[] = [];
  const rejection = { code: 5000, message: "User rejected." };
  client.on("session_proposal", async ({ id, params }) => {
    if (app.isRejecting) return await client.reject({ id, reason: rejection });
    peers.push(params.proposer.metadata);
    const accounts = [`eip155:${chainId}:${account.address}`];
    const eip155 = {
      accounts,
      methods: ["eth_signTypedData_v4", "personal_sign", "eth_sendTransaction"],
      events: ["chainChanged", "accountsChanged"],
    };
    await client.approve({ id, namespaces: { eip155 } });
  });
  const requested: string[] = [];
  const typeBySignature = new Map<string, string>();
  const perform = async ({ method, params }: { method: string; params: unknown[] }): Promise<Hex> => {
    if (method === "eth_sendTransaction") {
      assert.ok(rpc);
      const { to, data, value } = params[0] as { to: Hex; data: Hex; value?: Hex };
      const sender = createWalletClient({ account, transport: http(rpc) });
      return await sender.sendTransaction({ to, data, value: BigInt(value ?? 0), chain: null });
    }
    if (method === "personal_sign") return await account.signMessage({ message: { raw: params[0] as Hex } });

    const typedData = JSON.parse(params[1] as string);
    const signature = await account.signTypedData(typedData);
    typeBySignature.set(signature.slice(2), typedData.primaryType);
    return signature;
  };
  client.on("session_request", async ({ id, topic, params: { request } }) => {
    if (request.method === "personal_sign") requested.push(request.method);
    if (request.method === "eth_signTypedData_v4") requested.push(JSON.parse(request.params[1]).primaryType);
    const answer = app.isRejecting ? { error: rejection } : { result: await perform(request) };
    await client.respond({ topic, response: { jsonrpc: "2.0", id, ...answer } });
  });
  const app: WalletApp = {
    settings,
    peers,
    frames,
    listExposed() {
      const signatures = frames.join().match(/[\da-f]{128,}/gi) ?? [];
      return signatures.map((signature) => typeBySignature.get(signature) ?? "unknown");
    },
    isRejecting: false,
    pair: async (uri) => void (await client.pair({ uri })),
    async [Symbol.asyncDispose]() {
      client.core.heartbeat.stop();
      await client.core.relayer.transportClose();
      for (const socket of relay.clients) socket.terminate();
      relay.close();
      assertPublic([...app.listExposed(), ...requested], "WalletConnect's relay");
    },
  };
  return app;
}
