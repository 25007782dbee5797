import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { startRelay } from "@quorate/relay";
import { fileKeyStore } from "@quorate/sdk/node";
import { createRelayClient } from "@quorate/wire";
import { bytesToHex } from "viem";
import { startChain } from "./fixture.ts";
import { serveNextRequest } from "./honestProvider.ts";
import { scriptedProviders } from "./scriptedProvider.ts";

const guide = new URL("../../../docs/guides/sdk.md", import.meta.url);
const NAME = "request.mjs";

/** The code block of the guide that follows `<!-- example: request.mjs -->`. */
export async function readExample(): Promise<string> {
  const text = await readFile(guide, "utf8");
  const block = text.split(`<!-- example: ${NAME} -->\n`)[1]?.match(/^```js\n([\s\S]*?)\n```$/m)?.[1];
  assert.ok(block, `the guide has an example ${NAME}`);
  return block;
}

/** The example with the names of the separate packages. */
export async function readScopedExample(): Promise<string> {
  return (await readExample()).replaceAll('from "quorate/', 'from "@quorate/');
}

/**
 * Runs the example of the SDK's guide as it is printed, on a chain with three honest providers and real relays, and checks all that it
 * says it prints.
 *
 * @param t Test that it belongs to.
 * @param folder Where the packages can be imported from.
 * @param node Node that runs it.
 * @param program In place of the example: one that says the same.
 */
export async function runExample(t: TestContext, folder: string, node: string, program?: string): Promise<void> {
  const chain = await startChain();
  t.after(() => chain.stop());
  const relays = await Promise.all(
    [0, 1].map(async () => {
      const dataDir = await mkdtemp(join(tmpdir(), "quorate-relay-"));
      const relay = await startRelay({ host: "127.0.0.1", port: 0, dataDir, markets: [chain.domain] });
      t.after(async () => {
        await relay.close();
        await rm(dataDir, { recursive: true, force: true });
      });
      return relay;
    }),
  );
  const urls = relays.map(({ url }) => url);
  const stop = new AbortController();
  t.after(() => stop.abort());
  const client = createRelayClient({ urls, domain: chain.domain, waitMs: 1_000, signal: stop.signal });
  const providers = await scriptedProviders(chain, client, [2, 3, 4]);
  const requester = chain.account(1);
  await chain.mint(requester.address, 100_000_000n);

  const keyStore = join(folder, "jobs");
  await writeFile(join(folder, NAME), program ?? (await readExample()));
  const settings = {
    rpcUrl: chain.rpcUrl,
    ...chain.domain,
    token: chain.token,
    relays: urls,
    privateKey: bytesToHex(requester.getHdKey().privateKey as Uint8Array),
    price: "1",
    keyStore,
    trust: { version: 1, allow: providers.map(({ address }) => ({ provider: address })) },
  };
  await writeFile(join(folder, "settings.json"), JSON.stringify(settings));

  const serving = serveNextRequest(chain, client, providers, stop.signal);
  const child = spawn(node, [NAME, "settings.json"], {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
  });
  t.after(() => child.kill("SIGKILL"));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  const code = await new Promise((resolve) => child.once("exit", resolve));
  assert.equal(code, 0, output);
  const jobId = await serving;
  assert.match(output, new RegExp(`^requested ${jobId}, at most \\d+ base units$`, "m"));
  assert.equal(output.match(/asks 900000: the provider is on the allow list/g)?.length, 3);
  assert.match(output, /^accepted: seat opened, seat opened, seat opened$/m);
  assert.match(output, /^result: 42$/m);
  assert.equal((await fileKeyStore({ directory: keyStore }).list())[0]?.jobId, jobId);
}
