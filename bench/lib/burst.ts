// Many simultaneous `runJob` calls from one wallet, against the local market's agents.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { jobMarketAbi, testTokenAbi } from "@quorate/abi";
import { type Hex, numberToHex, parseEther, toFunctionSelector } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";
import type { BurstInput, BurstOutput } from "./burst-requester.ts";
import { withHonestMarket } from "./honest-market.ts";
import { readResidentKb } from "./resident-memory.ts";

export type BurstFigures = {
  readonly jobs: number;
  /** Calls that returned the right result. */
  readonly done: number;
  /** Jobs on chain beyond one per call. Every provider is honest, so a second panel counts too. */
  readonly paidTwice: number;
  readonly rpcCallsPerJob: number;
  /** The requester's peak resident memory, with the processes of its local runs. It's sampled. */
  readonly peakMb: number;
  readonly callsByMethod: Readonly<Record<string, number>>;
};

const SAMPLE_MS = 250;

type RpcCall = { readonly method: string; readonly params?: readonly unknown[] };

const functionNames = new Map<string, string>(
  [...jobMarketAbi, ...testTokenAbi]
    .filter((item) => item.type === "function")
    .map((item) => [toFunctionSelector(item), item.name]),
);

/** Runs the burst from a new wallet that has tokens but no deposit. */
export function measureBurst(jobs: number, blockTimeMs: number): Promise<BurstFigures> {
  return withHonestMarket(async ({ market }) => {
    const { client, deployment, folder } = market;
    const { createFaucet } = await bundledDevnet();
    const privateKey = generatePrivateKey();
    const requester = privateKeyToAddress(privateKey);
    await createFaucet(client, deployment.token).fund([{ account: requester, tokens: dollars(2_000 * jobs) }]);
    await client.request({ method: "hardhat_setBalance", params: [requester, numberToHex(parseEther("10"))] } as never);

    // Setting up the market at this pace would take minutes.
    await client.request({ method: "evm_setIntervalMining", params: [blockTimeMs] } as never);
    const endpoint = await startCountingEndpoint(market.rpc);
    const paths = { network: join(folder, "network.json"), home: join(folder, "burst") };
    const output = await runRequester({ ...paths, rpc: endpoint.url, privateKey, jobs }).finally(endpoint.stop);

    const openings = await client.getContractEvents({
      abi: jobMarketAbi,
      eventName: "JobOpened",
      args: { requester },
      fromBlock: 0n,
      strict: true,
    });
    const counts = [...endpoint.calls].sort(([, a], [, b]) => b - a);
    const calls = counts.reduce((sum, [, count]) => sum + count, 0);

    return {
      jobs,
      done: output.done.length,
      paidTwice: openings.filter(({ args }) => !output.opened.includes(args.jobId)).length,
      rpcCallsPerJob: Number((calls / jobs).toFixed(1)),
      peakMb: output.peakMb,
      callsByMethod: Object.fromEntries(counts),
    };
  });
}

async function runRequester(input: BurstInput): Promise<BurstOutput & { readonly peakMb: number }> {
  const program = join(import.meta.dirname, "burst-requester.ts");
  const child = spawn(process.execPath, [program], { stdio: ["pipe", "pipe", "inherit"] });
  child.stdin.end(JSON.stringify(input));

  const output = text(child.stdout);
  let peakKb = 0;
  while (child.exitCode === null && child.signalCode === null) {
    peakKb = Math.max(peakKb, await readResidentKb(child.pid));
    await setTimeout(SAMPLE_MS);
  }

  assert.equal(child.exitCode, 0, "the requester failed");
  return { ...(JSON.parse(await output) as BurstOutput), peakMb: Math.round(peakKb / 1_024) };
}

/** Forwards JSON-RPC to the chain, and counts every call, also within a batch. */
async function startCountingEndpoint(upstream: string) {
  const calls = new Map<string, number>();
  const forward = async (body: string): Promise<string> => {
    for (const name of [JSON.parse(body)].flat().map(getCallName)) calls.set(name, (calls.get(name) ?? 0) + 1);
    const response = await fetch(upstream, { method: "POST", headers: { "content-type": "application/json" }, body });
    return response.text();
  };

  const server = createServer(async (request, response) => {
    try {
      const answer = await forward(await text(request));
      response.setHeader("content-type", "application/json").end(answer);
    } catch {
      response.writeHead(502).end();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, calls, stop: () => void server.close() };
}

function getCallName({ method, params: [first] = [] }: RpcCall): string {
  if (first === "latest") return `${method} latest`;
  if (method !== "eth_call") return method;

  const selector = (first as { readonly data: Hex }).data.slice(0, 10);
  return `${method} ${functionNames.get(selector) ?? selector}`;
}
