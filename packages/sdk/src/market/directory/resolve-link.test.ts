import assert from "node:assert/strict";
import { test } from "node:test";
import { pause } from "@quorate/core/internal";
import { assertCode } from "@quorate/testkit";
import {
  buildDirectory,
  buildListing,
  deployment,
  ListedMarket,
  launcher,
  OTHER_SERVER,
  SERVER,
  serveDirectories,
} from "../../testing/listed-market.ts";
import { signDeployment } from "./deployment.ts";
import type { Deployment } from "./directory.ts";
import { fetchDirectory } from "./fetch-directory.ts";
import { formatLink, parseLink } from "./link.ts";
import { keepPinned, resolveLink, restoreLink } from "./resolve-link.ts";

const signed = await signDeployment(deployment, async () => launcher, undefined);

function join(linked: Deployment, onChain: Partial<ListedMarket> = {}): ReturnType<typeof resolveLink> {
  const { client } = Object.assign(new ListedMarket(), onChain);
  return resolveLink(formatLink(OTHER_SERVER, linked), { connect: async () => client, warn: assert.fail });
}

test("a signed deployment can be joined, unless the chain lists another", async (t) => {
  serveDirectories(t, { [OTHER_SERVER]: buildDirectory({ deployment: signed }) });
  assert.deepEqual((await join(signed, { version: 0 })).directory.deployment, signed);

  const { message } = await assertCode(join(signed), "USAGE_NETWORK");
  assert.ok(message.endsWith(`Join with ${formatLink(SERVER, deployment)}`), message);
});

test("an unsigned deployment can be joined only if the chain lists it", async (t) => {
  serveDirectories(t, { [OTHER_SERVER]: buildDirectory() });
  assert.deepEqual((await join(deployment)).relays, [OTHER_SERVER, SERVER]);
  await assert.rejects(join(deployment, { version: 0 }), /didn't sign/);
});

test("a server can't swap the link's deployment for another that the launcher signed", async (t) => {
  serveDirectories(t, { [OTHER_SERVER]: buildDirectory({ deployment: signed }) });
  const { message } = await assertCode(join({ ...signed, sequence: 2 }, { version: 0 }), "USAGE_NETWORK");
  assert.match(message, /serves another deployment/);
});

test("a link whose server is down works through the chain, or can be tried again", async (t) => {
  serveDirectories(t, {});
  assert.deepEqual((await join(deployment)).relays, [SERVER]);
  assert.match((await assertCode(join(signed), "FILE_UNREACHABLE")).message, /RPC endpoint doesn't show/);
});

test("a confirmed listing is kept whole, and a later start doesn't wait for its server", async (t) => {
  const asked = serveDirectories(t, {});
  const directory = buildDirectory({ listing: buildListing({ servers: [SERVER] }) });
  assert.equal(keepPinned(directory), directory);

  const { relays } = await restoreLink(formatLink(SERVER, deployment), directory);
  assert.deepEqual([relays, asked], [[SERVER], []]);
});

test("a link that is cut short says so", () => {
  assert.throws(() => parseLink(formatLink(SERVER, deployment).slice(0, -1)), /whole link/);
});

test("a server's error isn't reported as a timeout", async (t) => {
  serveDirectories(t, {});
  await assert.rejects(fetchDirectory(SERVER, undefined), /status 502/);
});

test("a server that hangs times out, and an abort keeps its reason", async (t) => {
  t.mock.method(globalThis, "fetch", (_: string, { signal }: { signal: AbortSignal }) => pause(60_000, signal));
  await assert.rejects(fetchDirectory(SERVER, undefined, 1), /didn't answer in time/);
  await assert.rejects(fetchDirectory(SERVER, AbortSignal.abort(new Error("stop"))), /stop/);
});
