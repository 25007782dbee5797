import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { systemClock, unixSeconds } from "@quorate/core/internal";
import { startRelay } from "@quorate/relay";
import { testDomain, testHash, until } from "@quorate/testkit";
import {
  CANCELLATIONS_TOPIC,
  createRelayClient,
  draftRedeliveryNotice,
  readRedeliveryNotice,
  signEnvelope,
} from "@quorate/wire/internal";
import { privateKeyToAccount } from "viem/accounts";

async function connect(t: TestContext, fetch_: typeof fetch = fetch) {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-quiet-"));
  const relay = await startRelay({ dataDir, markets: [testDomain], host: "127.0.0.1", port: 0 });
  t.after(async () => {
    await relay.close();
    rmSync(dataDir, { recursive: true });
  });

  const relays = createRelayClient({ urls: [relay.url], domain: testDomain, fetch: fetch_, waitMs: 300 });
  const post = async (index: number): Promise<void> => {
    const draft = draftRedeliveryNotice(testHash(index), unixSeconds(systemClock));
    await relays.publish(await signEnvelope(draft, privateKeyToAccount(testHash(index)), testDomain));
  };
  return { relays, post };
}

const streams: Readonly<Record<string, typeof fetch>> = {
  works: fetch,
  "is refused": async () => new Response("", { status: 404 }),
  "is buffered": async () => new Response(new ReadableStream()),
};

for (const [name, openStream] of Object.entries(streams)) {
  test(`a quiet subscription gets the next message if the event stream ${name}`, async (t) => {
    let isStreaming = false;
    const { relays, post } = await connect(t, (url, init) => {
      if (!String(url).includes("/events")) return fetch(url, init);
      isStreaming = true;
      return openStream(url, init);
    });

    const messages = relays.subscribe(CANCELLATIONS_TOPIC, { isQuiet: true })[Symbol.asyncIterator]();
    const next = messages.next();
    await until(() => isStreaming);
    await post(1);

    assert.equal(readRedeliveryNotice((await next).value), testHash(1));
    await messages.return?.();
  });
}

test("a listing with cursors has only what is new", async (t) => {
  const { relays, post } = await connect(t);
  const cursors = new Map();

  for (const index of [1, 2]) {
    await post(index);
    const listed = await relays.list(CANCELLATIONS_TOPIC, { cursors });
    assert.deepEqual(listed.map(readRedeliveryNotice), [testHash(index)]);
  }
});
