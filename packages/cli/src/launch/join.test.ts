import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import { json } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { parseNetworkFile } from "@quorate/sdk/internal";
import {
  type Deployment,
  type Entry,
  formatLink,
  signDeployment,
  signStatement,
} from "@quorate/sdk/internal/directory";
import { getContractAddress, numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { writeDirectory } from "../directory/store.ts";
import { type Context, createContext } from "../framework/context.ts";
import { addNetwork } from "../network/settings.ts";
import { createOutput } from "../output/output.ts";
import { isChanged, join } from "./join.ts";

const launcher = privateKeyToAccount(numberToHex(1, { size: 32 }));
const market = getContractAddress({ from: launcher.address, nonce: 0n });
const [oldHash, newHash] = [numberToHex(1, { size: 32 }), numberToHex(2, { size: 32 })];

function sign(hashes: readonly string[], previous?: Deployment): Promise<Deployment> {
  const network = { version: 1, chainId: 31_337, market, verifiers: { scorecard: hashes } };
  return signDeployment({ name: "own", launcher: launcher.address, nonce: 0, network }, async () => launcher, previous);
}
const older = await sign([oldHash]);
const newer = await sign([oldHash, newHash], older);

async function serve(t: TestContext, deployment: Deployment, entries: readonly Entry[] = []): Promise<string> {
  return await listen(t, (_, response) => response.end(JSON.stringify({ version: 1, deployment, entries })));
}

/** An endpoint of a chain without the directory contract. */
function serveChain(t: TestContext): Promise<string> {
  type Call = { id: number; method: string };
  const answer = ({ id, method }: Call) => ({ jsonrpc: "2.0", id, result: method === "eth_chainId" ? "0x7a69" : "0x" });
  return listen(t, async (request, response) => {
    const body = (await json(request)) as Call | Call[];
    response.end(JSON.stringify(Array.isArray(body) ? body.map(answer) : answer(body)));
  });
}

async function listen(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A member with the newer keys. Without a deployment, they added the network by hand. */
async function createMember(t: TestContext, deployment?: Deployment): Promise<Context> {
  const home = mkdtempSync(joinPath(tmpdir(), "quorate-join-"));
  t.after(() => rmSync(home, { recursive: true }));
  const nowhere = { write: () => true };
  const output = createOutput({ json: true, stdout: nowhere, stderr: nowhere });
  const load = (): Context => createContext({ home, json: true }, output, t.signal);

  const verifier = [oldHash, newHash].map((hash) => `scorecard=${hash}`);
  await addNetwork(load(), "own", { rpc: [await serveChain(t)], chainId: "31337", market, fromBlock: "1", verifier });
  if (deployment !== undefined) writeDirectory(load(), { version: 1, deployment, entries: [] });
  return load();
}

async function joinAt(context: Context, server: string, deployment: Deployment): Promise<void> {
  await join(context, formatLink(server, deployment), { start: false, yes: true });
}

test("--yes takes neither a forged deployment nor an older one", async (t) => {
  const member = await createMember(t, newer);
  const forged = { ...newer, network: older.network, sequence: newer.sequence + 1 };
  await assert.rejects(joinAt(member, await serve(t, forged), forged), /didn't sign/);
  await assert.rejects(joinAt(member, await serve(t, older), older), /is older than/);
});

test("--yes doesn't change the keys of a network that was added by hand", async (t) => {
  await assert.rejects(joinAt(await createMember(t), await serve(t, older), older), /at a terminal/);
});

test("refuses an old link if a member's server has a newer deployment", async (t) => {
  const server = await serve(t, newer);
  const outdated = await serve(t, older, [await signStatement(older, launcher, { roles: [], server }, undefined)]);
  await assert.rejects(joinAt(await createMember(t), outdated, older), new RegExp(formatLink(server, newer)));
});

test("another token or contract needs confirming, even if the member has already read it from the chain", () => {
  for (const name of ["token", "queryMarket", "jobOrders"]) {
    const network = { ...newer.network, [name]: launcher.address };
    const roster = { rosterId: newHash, founders: [], members: [], voters: [], servers: [] };
    const listing = { ...roster, version: 2, readAt: 1, fingerprint: "", network };
    const directory = { version: 1, deployment: newer, listing, entries: [] } as const;

    assert.equal(isChanged(directory, directory, parseNetworkFile({ ...network, [name]: market })), true);
    const withOwnDefault = parseNetworkFile({ ...network, token: market, tokens: [market, launcher.address] });
    for (const saved of [parseNetworkFile(network), withOwnDefault])
      assert.equal(isChanged(directory, directory, saved), false);
  }
});
