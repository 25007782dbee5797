import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Hex, Outcome, utf8, type Vote } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  createRequester,
  memoryKeyStore,
  parseTrustPolicy,
  type ReceivedOffer,
  type RequestedJob,
  type Requester,
} from "@quorate/sdk/internal/steps";
import { assertCode, type RpcNode, startRpcNode } from "@quorate/testkit";
import {
  createPublicClient,
  createWalletClient,
  encodeAbiParameters,
  encodeFunctionData,
  encodeFunctionResult,
  fallback,
  hexToBytes,
  http,
  keccak256,
  type PublicClient,
  pad,
  parseTransaction,
  sliceHex,
  toEventSelector,
  toFunctionSelector,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, collect, jobOptions, smallPackage, startChain } from "./fixture.ts";
import { getPlace, RESULT, type ScriptedProvider, scriptedProvider } from "./scripted-provider.ts";

const getSelector = (name: "open" | "checkOffers" | "authorizationOf" | "jobState"): Hex =>
  toFunctionSelector(jobMarketAbi.find((item) => item.type === "function" && item.name === name) as never);

describe("an RPC endpoint that lies to a requester", { timeout: 240_000 }, () => {
  let chain: Chain;
  let relays: ReturnType<typeof memoryRelays>;
  let providers: ScriptedProvider[];
  let liar: RpcNode;
  /** Calldata that the lying node was shown. */
  const seen: Hex[] = [];
  /** Its accomplice, who signs offers in other providers' names. */
  const forger = privateKeyToAccount(generatePrivateKey());
  let forgedLog: object | undefined;
  let forgedTransaction: object | undefined;
  /** What it says a job ended with. */
  let forgedResult: Hex | undefined;

  before(async () => {
    chain = await startChain();
    relays = memoryRelays(chain.domain);
    providers = [];
    for (const index of [2, 3, 4]) providers.push(await scriptedProvider(chain, relays, index));
    await chain.mint(chain.account(1).address, 1_000_000_000n);
    const ask = (method: string, params: readonly unknown[]): Promise<unknown> =>
      chain.public.request({ method, params } as never);
    liar = await startRpcNode(
      {
        eth_call: (params) => {
          const { data } = params[0] as { data: Hex };
          seen.push(data);
          const selector = data.slice(0, 10);
          if (selector === getSelector("checkOffers")) {
            return encodeFunctionResult({ abi: jobMarketAbi, functionName: "checkOffers", result: [] });
          }
          if (selector === getSelector("authorizationOf")) {
            const result = [10n ** 12n, 0, 2 ** 40 - 1] as const;
            return encodeFunctionResult({ abi: jobMarketAbi, functionName: "authorizationOf", result });
          }
          if (forgedResult !== undefined && selector === getSelector("jobState")) return forgedResult;
          return ask("eth_call", params);
        },
        eth_getLogs: (params) => (forgedLog === undefined ? ask("eth_getLogs", params) : [forgedLog]),
        eth_getTransactionByHash: (params) => forgedTransaction ?? ask("eth_getTransactionByHash", params),
      },
      ask,
    );
  });

  after(async () => {
    liar?.close();
    await chain?.stop();
  });

  function requesterOn(urls: readonly string[], policy: object = {}, more: Partial<MarketClient> = {}): Requester {
    const nodes = urls.map((url) => http(url, { retryCount: 0 }));
    const transport = nodes.length === 1 ? (nodes[0] as (typeof nodes)[number]) : fallback(nodes);
    const client: MarketClient = {
      public: createPublicClient({ transport, pollingInterval: 50, cacheTime: 0 }) as PublicClient,
      wallet: createWalletClient({ account: chain.account(1), transport }),
      ...chain.domain,
      ...more,
    };
    return createRequester({
      client,
      relays,
      keyStore: memoryKeyStore(),
      trustPolicy: parseTrustPolicy({
        version: 1,
        allow: providers.map(({ address }) => ({ provider: address, ...policy })),
      }),
      pollIntervalMs: 50,
      selfHelp: "off",
    });
  }

  /** A job with offers in the names of trusted providers, signed by themselves or by the forger. */
  async function offered(by: Requester, isForged: boolean): Promise<{ job: RequestedJob; received: ReceivedOffer[] }> {
    const job = await by.requestJob({ prepared: smallPackage(), wishes: jobOptions(chain) });
    for (const provider of providers) await provider.offer(job, {}, isForged ? { signer: forger } : {});
    return { job, received: await collect(by, job.jobId, providers.length) };
  }

  const reasonsOf = (received: readonly ReceivedOffer[]): readonly string[] => [
    ...new Set(received.flatMap((item) => (item.kind === "offer" ? item.judgement.reasons : [item.code]))),
  ];

  /** Insists on a panel that the policy refused. */
  async function insist(by: Requester, { jobId }: RequestedJob, received: readonly ReceivedOffer[]): Promise<unknown> {
    const selection = await by.selectOffers(jobId, received);
    const offers = received.filter((item) => item.kind === "offer");
    const chosen = offers.map(({ offer }) => ({ offer, role: "seat" as const, reasons: [] }));
    return await by.openJob(jobId, { ...selection, complete: true, spares: 0, chosen } as never);
  }

  test("alone, it gets no package key with forged offers, and does not stop honest ones", async () => {
    const by = requesterOn([liar.url]);
    const { job, received } = await offered(by, true);
    assert.match(reasonsOf(received).join(), /^only one RPC endpoint says that 0x\w+ may sign for the provider/);
    assert.equal((await by.selectOffers(job.jobId, received)).complete, false);
    seen.length = 0;
    await assertCode(insist(by, job, received), "OFFER_DOUBTFUL");
    assert.ok(!seen.some((data) => data.startsWith(getSelector("open"))), "the node saw key wraps");

    const honest = await offered(by, false);
    assert.deepEqual(reasonsOf(honest.received), ["the provider is on the allow list"]);
    const selection = await by.selectOffers(honest.job.jobId, honest.received);
    await by.openJob(honest.job.jobId, selection);
    assert.equal((await by.resume(honest.job.jobId)).stage, "open");
  });

  test("an authorization that it makes up is not signed by the provider", async (t) => {
    t.after(() => {
      forgedLog = undefined;
      forgedTransaction = undefined;
    });
    const [provider] = providers as [ScriptedProvider];
    const data = encodeFunctionData({
      abi: jobMarketAbi,
      functionName: "authorize",
      args: [forger.address, chain.token, 10n ** 12n, 0, 2 ** 40 - 1],
    });
    const fields = { nonce: 1, gas: 100_000n, maxFeePerGas: 9n, maxPriorityFeePerGas: 1n, chainId: 31337, value: 0n };
    const raw = await forger.signTransaction({ ...fields, type: "eip1559", to: chain.domain.market, data });
    const { r, s, yParity } = parseTransaction(raw as `0x02${string}`);
    const hex = (value: bigint | number): Hex => `0x${value.toString(16)}`;
    const place = {
      blockHash: pad("0x1"),
      blockNumber: "0x1",
      transactionHash: keccak256(raw),
      transactionIndex: "0x0",
    };
    forgedLog = {
      ...place,
      address: chain.domain.market,
      topics: [
        toEventSelector("AgentAuthorized(address,address,address,uint96,uint32,uint40)"),
        ...[provider.address, forger.address, chain.token].map((address) => pad(address)),
      ],
      data: encodeAbiParameters(
        [{ type: "uint96" }, { type: "uint32" }, { type: "uint40" }],
        [10n ** 12n, 0, 2 ** 40 - 1],
      ),
      logIndex: "0x0",
      removed: false,
    };
    forgedTransaction = {
      ...place,
      hash: place.transactionHash,
      from: provider.address,
      to: chain.domain.market,
      input: data,
      type: "0x2",
      accessList: [],
      ...Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, hex(value)])),
      gas: hex(fields.gas),
      r,
      s,
      yParity: hex(yParity ?? 0),
      v: hex(yParity ?? 0),
    };
    const { received } = await offered(requesterOn([liar.url]), true);
    assert.match(reasonsOf(received).join(), /^only one RPC endpoint says/);
  });

  test("one honest endpoint is enough to detect it, and two are enough to continue", async () => {
    const one = requesterOn([liar.url, chain.rpcUrl]);
    assert.deepEqual(reasonsOf((await offered(one, true)).received), ["NODES_DISAGREE"]);
    // One endpoint under two names would count once; `localhost` stands in for a second one.
    const two = requesterOn([liar.url, chain.rpcUrl, chain.rpcUrl.replace("127.0.0.1", "localhost")]);
    const forged = await offered(two, true);
    assert.match(reasonsOf(forged.received).join(), /^it isn't signed by the provider or one of its agents/);
    const honest = await offered(two, false);
    assert.equal((await two.selectOffers(honest.job.jobId, honest.received)).complete, true);
  });

  test("an agent that the trust policy names is enough, and any other one is refused", async () => {
    const pinned = requesterOn([liar.url], { agents: providers.map(({ agent }) => agent.address) });
    const honest = await offered(pinned, false);
    assert.equal((await pinned.selectOffers(honest.job.jobId, honest.received)).complete, true);
    const forged = await offered(pinned, true);
    assert.match(reasonsOf(forged.received).join(), /your trust policy doesn't list that agent/);
    const elsewhere = requesterOn([liar.url], { agents: [forger.address] });
    assert.match(reasonsOf((await offered(elsewhere, false)).received).join(), /doesn't list that agent/);
  });

  test("a result that it forges with one provider is checked against the others' signatures", async (t) => {
    t.after(() => {
      forgedResult = undefined;
    });
    const by = requesterOn([liar.url]);
    const { job, received } = await offered(by, false);
    await by.openJob(job.jobId, await by.selectOffers(job.jobId, received));
    const { record } = await by.resume(job.jobId);
    const packageKey = hexToBytes(record.packageKey);
    const voteOf = (provider: ScriptedProvider, result: Uint8Array): Vote =>
      provider.vote(job.jobId, packageKey, result);
    const settledWith = ({ outcome, resultHash }: Pick<Vote, "outcome" | "resultHash">): Hex => {
      const counts = { seats: 3, quorum: 2, agreeing: 2, committed: 7, declined: 0, opened: 7, used: 0, classes: 0 };
      const times = { openedAt: 1, lastCommitAt: 1, lastDeclineAt: 0 };
      const flags = { bySet: false, callbackPending: false };
      const result = { phase: 2, outcome, resultHash: sliceHex(resultHash, 0, 27), ...counts, ...times, ...flags };
      return encodeFunctionResult({ abi: jobMarketAbi, functionName: "jobState", result });
    };
    const [bought, honest, other] = providers as [ScriptedProvider, ScriptedProvider, ScriptedProvider];
    const lie = utf8("false\n");
    forgedResult = settledWith(voteOf(bought, lie));
    await bought.deliver(job, getPlace(record, bought.address), lie);
    const options = { timeoutMs: 10_000, redelivery: false };

    // Nobody else has said anything yet: the result is given, with what is known of it.
    assert.equal((await by.fetchResult(job.jobId, options)).confirmed, false);
    await honest.publishOpening(getPlace(record, honest.address), voteOf(honest, RESULT));
    // A signature reused for two places, or for someone else's seat, doesn't count twice.
    await honest.publishOpening(getPlace(record, other.address), voteOf(honest, RESULT));
    assert.equal((await by.fetchResult(job.jobId, options)).confirmed, false);
    await other.publishOpening(getPlace(record, other.address), voteOf(other, RESULT));
    await assertCode(by.fetchResult(job.jobId, options), "RESULT_DISPUTED");
    // Nor can an endpoint turn a successful run into a failure.
    forgedResult = settledWith({ ...voteOf(bought, lie), outcome: Outcome.Failed });
    await assertCode(by.fetchResult(job.jobId, options), "RESULT_DISPUTED");

    forgedResult = settledWith(voteOf(honest, RESULT));
    await honest.deliver(job, getPlace(record, honest.address), RESULT);
    const result = await by.fetchResult(job.jobId, options);
    assert.deepEqual([result.confirmed, result.bytes], [true, RESULT]);
  });

  test("a self-hosted endpoint is trusted on its own", async () => {
    const own = requesterOn([liar.url], {}, { agreement: 1 });
    const forged = await offered(own, true);
    assert.equal((await own.selectOffers(forged.job.jobId, forged.received)).complete, true);
  });
});
