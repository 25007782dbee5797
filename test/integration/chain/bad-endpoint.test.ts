import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { inspect } from "node:util";
import { createChainReader } from "@quorate/agent/internal";
import {
  createFollower,
  lightRpcTransport,
  memoryStore,
  quorumRead,
  revertData,
  rpcEndpoints,
  rpcTransport,
  viemBlockSource,
} from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import { createChainClient } from "@quorate/sdk/internal";
import { createOutbox } from "@quorate/service/internal";
import { seededRandom, testHash } from "@quorate/testkit";
import { createPublicClient, createWalletClient, type PublicClient } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createChainReader as createDomainReader } from "../../../packages/domain/src/internal/chain/chain-reader.ts";
import { askEndpoints, readHeader } from "../../../packages/sdk/src/chain/origins/endpoints.ts";
import { findLog } from "../../../packages/sdk/src/chain/reading/find-log.ts";
import { sendCall } from "../../../packages/sdk/src/chain/sending/send-call.ts";
import { CHAIN_ID, COUNTER, type Endpoints, FAULTS, REVERTER, simulate } from "./simulated-endpoints.ts";

/** In simulated time. A server's outbox waits for a slow endpoint's view of the chain in each pass. */
const MAX_MS = { usual: 25_000, outbox: 60_000 };

const account = privateKeyToAccount(testHash(7));
const domain = { chainId: CHAIN_ID, market: COUNTER };
const getCount = (client: PublicClient) => client.getBalance({ address: COUNTER });
const getClients = (urls: readonly string[]) =>
  rpcEndpoints(urls).map((transport) => createPublicClient({ transport }));

function connect(urls: readonly string[]) {
  const transport = rpcTransport(urls);
  const publicClient = createChainClient({ chainId: CHAIN_ID, rpc: [...urls] }, transport);
  return { ...domain, public: publicClient, wallet: createWalletClient({ account, transport }) };
}

const pay = (urls: readonly string[]) => sendCall(connect(urls), { to: COUNTER, data: "0x", value: 0n }, {});

/** Each way to use several endpoints, and how it ends after one payment. */
const USES: Record<string, [use: (endpoints: Endpoints) => Promise<unknown>, expected: unknown, maxMs?: number]> = {
  "a read": [({ urls }) => getCount(connect(urls).public), 1n],
  "a revert": [({ urls }) => connect(urls).public.call({ to: REVERTER.address }).catch(revertData), REVERTER.data],
  "a search": [async ({ urls }) => (await findLog(connect(urls), [], 0))?.data, "0x"],
  "a quorum read": [({ urls }) => quorumRead(connect(urls).public, getCount), { value: 1n, sure: true }],
  "a receipt's check": [
    ({ urls }) => quorumRead(createPublicClient({ transport: lightRpcTransport(urls) }), getCount),
    { value: 1n, sure: true },
  ],
  "an origin's check": [
    ({ urls, mined }) =>
      askEndpoints({ rpc: urls }, CHAIN_ID, (send) => readHeader(send, mined[0]?.block ?? 0)).then(
        ({ length }) => length,
      ),
    2,
  ],
  "an agent that trusts one": [({ urls }) => createChainReader(getClients(urls), domain, 1).gasBalance(COUNTER), 1n],
  "an agent that needs two": [({ urls }) => createChainReader(getClients(urls), domain, 2).gasBalance(COUNTER), 1n],
  "a data provider": [({ urls }) => createDomainReader(getClients(urls), domain).gasBalance(COUNTER), 1n],
  "a follower": [countFollowedLogs, 1],
  "a requester's payment": [
    async ({ urls, mined }) => [(await pay(urls)).receipt.status, mined.length],
    ["success", 2],
  ],
  "a server's payment": [payFromOutbox, ["mined", "success", 2], MAX_MS.outbox],
};

async function countFollowedLogs({ urls }: Endpoints) {
  const found: unknown[] = [];
  const follower = createFollower({
    sources: urls.map((url) => viemBlockSource(url, { verifyHeaders: "off" })),
    store: memoryStore(),
    filter: { address: [COUNTER] },
    chainId: CHAIN_ID,
    fromBlock: 100,
    onBatch: ({ blocks }) => void found.push(...blocks.flatMap(({ logs }) => logs)),
  });
  await follower.sync(new AbortController().signal);
  return found.length;
}

async function payFromOutbox({ urls, mined }: Endpoints) {
  const policy = { maxFeeCap: 10n ** 12n, confirmations: 1, confirmationSeconds: 0 };
  const outbox = createOutbox({
    db: new DatabaseSync(":memory:"),
    clients: getClients(urls),
    account,
    chainId: CHAIN_ID,
    policy,
  });
  const stop = new AbortController();
  const running = outbox.run(stop.signal);

  outbox.enqueue({ key: "pay", to: COUNTER, data: "0x" });
  const { status, receipt } = await outbox.wait("pay", stop.signal).finally(() => stop.abort());
  await running;
  return [status, receipt?.status, mined.length];
}

const within = (work: Promise<unknown>, ms = MAX_MS.usual) =>
  Promise.race([work.catch(String), pause(ms).then(() => "still waiting")]);

const seed = Number(process.env.SEED ?? 1);
const random = seededRandom(seed);

test(`one bad endpoint of three doesn't change how a call ends (seed ${seed})`, async (t) => {
  const startChain = simulate(t);

  for (const [name, [use, expected, maxMs]] of Object.entries(USES)) {
    await t.test(name, async () => {
      for (const createFault of Object.values(FAULTS)) {
        // The first position is the one that matters most.
        const plan = {
          position: random.pick([0, 0, 0, 1, 2]),
          fault: createFault(random),
          isKnown: random.next() < 0.5,
        };
        const endpoints = startChain();

        // It either turns bad while it's in use, or is bad before the first call.
        if (plan.isKnown) await getCount(connect(endpoints.urls).public);
        endpoints.spoil(plan.position, plan.fault);
        if (plan.isKnown) await within(pay(endpoints.urls));
        else endpoints.mine();
        await pause(3_000);

        const outcome = await within(use(endpoints), maxMs);
        assert.deepEqual(outcome, expected, `${JSON.stringify(plan)} gives ${inspect(outcome)}`);
      }
    });
  }
});
