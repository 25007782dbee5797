import assert from "node:assert/strict";
import { after, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import {
  commitmentSetTypes,
  Flag,
  type Hex,
  hashTerms,
  type JobFacts,
  termsOf,
  typedDomain,
} from "@quorate/core/internal";
import { buildRequest, type RpcNode, startRpcNode, testAddress, testDomain, testHash } from "@quorate/testkit";
import { type Envelope, signEnvelope } from "@quorate/wire";
import { createPublicClient, decodeFunctionData, encodeFunctionResult, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { checkPeerMessage } from "../performing/peer-messages.ts";
import { type ChainReader, createChainReader } from "./chain-reader.ts";

const endpoints: RpcNode[] = [];
after(() => {
  for (const startEndpoint of endpoints) startEndpoint.close();
});

const stranger = privateKeyToAccount(testHash(66));
const agent = privateKeyToAccount(testHash(7));

/** Starts a local RPC endpoint on which these agents are authorized for every provider. */
async function startEndpoint(...agents: readonly Hex[]): Promise<string> {
  const started = await startRpcNode({
    eth_blockNumber: () => "0x10",
    eth_call: ([call]) => {
      const { data } = call as { data: Hex };
      const { args = [] } = decodeFunctionData({ abi: jobMarketAbi, data });
      const validUntil = agents.includes(args[1] as Hex) ? 2 ** 40 - 1 : 0;
      return encodeFunctionResult({
        abi: jobMarketAbi,
        functionName: "authorizationOf",
        result: [validUntil === 0 ? 0n : 1_000n, 0, validUntil],
      });
    },
  });
  endpoints.push(started);
  return started.url;
}

const createReader = (urls: readonly string[], agreement: number): ChainReader =>
  createChainReader(
    urls.map((url) => createPublicClient({ transport: http(url) })),
    testDomain,
    agreement,
  );

test("doesn't trust a single endpoint about who may sign a set for a seat", async () => {
  const jobId = testHash(0x12);
  const places = [1, 2, 3].map((n) => ({ provider: testAddress(n), price: 1n }));
  const request = buildRequest({ seats: 3, spares: 0, shadows: 0, flags: Flag.SetVotes });
  const terms = termsOf(request, 0, places);
  const lists = { committed: [], declined: [], commitments: [] };
  const facts = { jobId, openedAt: 100, ...lists, request, terms } as unknown as JobFacts;
  const commitments = [testHash(0x77), testHash(0x88), testHash(0x99)];
  const signed = async (signer: typeof stranger): Promise<Envelope> => {
    const domain = typedDomain(testDomain);
    const message = { jobId, termsHash: hashTerms(terms), commitments };
    const signature = await signer.signTypedData({
      domain,
      types: commitmentSetTypes,
      primaryType: "CommitmentSet",
      message,
    });
    const body = { provider: testAddress(2), place: 1, commitments, signature };
    const draft = { kind: "set-signature" as const, topic: jobId, body, createdAt: 100, expiry: 200 };
    return await signEnvelope(draft, signer, testDomain);
  };
  const take = async (signer: typeof stranger, reader: ChainReader): Promise<unknown> =>
    await checkPeerMessage(await signed(signer), facts, 110, { reader, domain: testDomain, confirmedBlock: 5 });

  const liar = await startEndpoint(stranger.address, agent.address);
  const honest = await Promise.all([startEndpoint(agent.address), startEndpoint(agent.address)]);
  const reader = createReader([liar, ...honest], 2);
  assert.equal(await take(stranger, reader), undefined);
  assert.equal((await take(agent, reader)) && "taken", "taken");
  // If two endpoints disagree, nothing is decided and the agent retries later.
  await assert.rejects(take(stranger, createReader([liar, honest[0] as string], 2)));
});

test("shares one authorization lookup between concurrent messages, and sees a revocation after half a second", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let [calls, validUntil] = [0, 99];
  const readContract = async (): Promise<readonly unknown[]> => {
    calls += 1;
    return [1n, 0, validUntil];
  };
  const reader = createChainReader([{ readContract, request: readContract } as never], testDomain);
  const ask = async (block?: number): Promise<number> =>
    (await reader.authorization(testAddress(1), agent.address, testAddress(2), block)).validUntil;
  assert.deepEqual([await Promise.all([ask(), ask(), ask(16)]), calls], [[99, 99, 99], 2]);
  validUntil = 0;
  t.mock.timers.tick(500);
  assert.equal(await ask(), 0);
});

test("with anyEndpoint, neither a lagging nor a failed endpoint hides that a job was opened", async () => {
  const wasOpened = (...phases: (number | undefined)[]): Promise<boolean> => {
    const clients = phases.map((phase) => ({
      request: () => assert.fail("no quorum is needed"),
      readContract: async () => ({ phase: phase ?? assert.fail("the endpoint is down") }),
    }));
    return createChainReader(clients as never, testDomain, 2).wasOpened(testHash(1), { anyEndpoint: true });
  };

  assert.equal(await wasOpened(0, undefined, 1), true);
  assert.equal(await wasOpened(0, undefined, 0), false);
  await assert.rejects(wasOpened(undefined, undefined));
});

test("doesn't let lagging endpoints hide a locked bond", async () => {
  const report = async (locked: bigint): Promise<string> => {
    const started = await startRpcNode({
      eth_blockNumber: () => "0x10",
      eth_call: () => encodeFunctionResult({ abi: jobMarketAbi, functionName: "accountOf", result: [0n, locked] }),
    });
    endpoints.push(started);
    return started.url;
  };
  const [lagging, current] = [await report(0n), await report(5n)];
  const read = (urls: readonly string[], agreement: number): Promise<bigint> | undefined =>
    createReader(urls, agreement).locked?.(testAddress(1), testAddress(2), { anyEndpoint: true });

  assert.equal(await read([lagging, current], 1), 5n);
  assert.equal(await read([lagging, lagging, current], 2), 5n);
  assert.equal(await read([lagging, lagging], 2), 0n);
});

test("reads a job's state while one of two endpoints is down, but not if they differ", async () => {
  const read = async (...phases: readonly (number | "down")[]) => {
    const clients = phases.map((phase) => {
      const readContract = async () => (phase === "down" ? assert.fail() : { phase });
      return { readContract, request: () => Promise.reject(new Error("no quorum")) };
    });
    const job = createChainReader(clients as never, testDomain, 2).job(testHash(1), 16, undefined);
    return (await job.catch(() => undefined))?.phase;
  };

  assert.deepEqual(await Promise.all([read(2, "down"), read(2, 2, "down")]), ["accepted", "accepted"]);
  assert.deepEqual(await Promise.all([read(2, 3), read(2, "down", "down")]), [undefined, undefined]);
});
