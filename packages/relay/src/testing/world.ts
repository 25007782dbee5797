// What the relay's tests share: signed messages, HTTP calls, and relays with a fake clock.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach } from "node:test";
import type { Hex } from "@quorate/core/internal";
import { type FakeClock, fakeClock, testDomain, testHash } from "@quorate/testkit";
import { type Envelope, encodeEnvelope, signEnvelope } from "@quorate/wire/internal";
import { type PrivateKeyAccount, privateKeyToAccount } from "viem/accounts";
import type { RelayLimits } from "../config.ts";
import { type RunningRelay, type StartRelayOptions, startRelay } from "../relay.ts";

export const nowS = 1_800_000_000;
export const topic: Hex = testHash(0x70);
export const key = (index: number): PrivateKeyAccount => privateKeyToAccount(testHash(0x5000 + index));

let nonce = 0;
export async function message(
  changes: Partial<Envelope<"redelivery">> = {},
  signer: PrivateKeyAccount = key(0),
): Promise<Envelope> {
  const draft = { kind: "redelivery" as const, topic, createdAt: nowS, expiry: nowS + 600, ...changes };
  return signEnvelope({ ...draft, body: changes.body ?? { reason: `again ${nonce++}` } }, signer, testDomain);
}

export type World = { relay: RunningRelay; clock: FakeClock; dataDir: string; options: StartRelayOptions };

/** Starts relays with a fake clock. */
export type Worlds = {
  /** Starts a relay on new data. */
  world(limits?: Partial<RelayLimits>, more?: Partial<StartRelayOptions>): Promise<World>;
  /** Starts a relay on existing data. */
  start(options: StartRelayOptions): Promise<RunningRelay>;
};

/**
 * Call it in a suite. Its relays are closed after each test.
 *
 * @param prepare Sets up each new data folder.
 */
export function useWorlds(prepare?: (dataDir: string) => Promise<unknown>): Worlds {
  const [relays, folders]: [RunningRelay[], string[]] = [[], []];
  const closing: Promise<void>[] = [];
  // A client's unused connection can delay a close by seconds, so the next test doesn't wait for it.
  afterEach(() => void closing.push(...relays.splice(0).map((relay) => relay.close())));
  after(async () => {
    await Promise.all(closing);
    for (const folder of folders) await rm(folder, { recursive: true, force: true });
  });
  async function start(options: StartRelayOptions): Promise<RunningRelay> {
    const relay = await startRelay(options);
    relays.push(relay);
    return relay;
  }
  return {
    start,
    async world(limits = {}, more = {}) {
      const dataDir = await mkdtemp(join(tmpdir(), "quorate-relay-"));
      folders.push(dataDir);
      await prepare?.(dataDir);
      const clock = fakeClock(nowS * 1000);
      const options: StartRelayOptions = { dataDir, markets: [testDomain], port: 0, clock, limits, ...more };
      return { relay: await start(options), clock, dataDir, options };
    },
  };
}

export type Answer = { status: number; code: string | undefined; json: Record<string, unknown>; headers: Headers };

export async function call(
  base: string,
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<Answer> {
  const raw = typeof body === "string" || body instanceof Uint8Array;
  const response = await fetch(base + path, {
    method,
    headers: { ...(body === undefined ? {} : { "content-type": "application/json" }), ...headers },
    ...(body === undefined ? {} : { body: raw ? (body as BodyInit) : JSON.stringify(body) }),
  });
  const text = await response.text();
  const json = text.startsWith("{") ? JSON.parse(text) : {};
  const { error } = json as { error?: Record<string, unknown> };
  if (error !== undefined) assert.deepEqual(Object.keys(error), ["code", "message", "docs"], "errors have one shape");
  return { status: response.status, code: error?.code as string | undefined, json, headers: response.headers };
}

export const post = (base: string, envelope: Envelope): Promise<Answer> =>
  call(base, "POST", "/v1/messages", encodeEnvelope(envelope));
export const page = (base: string, query = "", of: Hex = topic): Promise<Answer> =>
  call(base, "GET", `/v1/topics/${of}/messages${query}`);
export const putBlock = (
  base: string,
  cid: string,
  bytes: Uint8Array,
  type = "application/vnd.ipld.raw",
): Promise<Answer> => call(base, "PUT", `/ipfs/${cid}`, bytes, { "content-type": type });

export async function metric(base: string, name: string): Promise<number> {
  const text = await (await fetch(`${base}/metrics`)).text();
  const line = text.split("\n").find((one) => one.startsWith(`quorate_relay_${name} `));
  return Number(line?.split(" ").at(-1) ?? Number.NaN);
}

export async function events(
  base: string,
  of: Hex,
  count: number,
  headers: Record<string, string> = {},
): Promise<{ id: string; message: unknown }[]> {
  const stop = new AbortController();
  const response = await fetch(`${base}/v1/topics/${of}/events`, { signal: stop.signal, headers });
  assert.match(response.headers.get("content-type") ?? "", /^text\/event-stream/);
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  const decoder = new TextDecoder();
  const got: { id: string; message: unknown }[] = [];
  let text = "";
  while (got.length < count) {
    const { value } = await reader.read();
    text += decoder.decode(value, { stream: true });
    for (let end = text.indexOf("\n\n"); end >= 0; end = text.indexOf("\n\n")) {
      const field = (name: string): string | undefined =>
        new RegExp(`^${name}: (.*)$`, "m").exec(text.slice(0, end))?.[1];
      const [id, data] = [field("id"), field("data")];
      text = text.slice(end + 2);
      if (id !== undefined && data !== undefined) got.push({ id, message: JSON.parse(data).message });
    }
  }
  stop.abort();
  return got;
}
