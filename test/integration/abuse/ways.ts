import { spawn } from "node:child_process";
import { once } from "node:events";
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { blocksOf, type Hex, systemClock, unixSeconds } from "@quorate/core/internal";
import type { RelayConfigInput } from "@quorate/relay/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeEnvelope, signEnvelope } from "@quorate/wire/internal";
import { privateKeyToAccount } from "viem/accounts";
import type { Servers } from "./servers.ts";

/** A caller's address on loopback; each is a source of its own. */
type From = string;
type Send = (
  from: From,
  method: string,
  path: string,
  body?: unknown,
  headers?: Record<string, string>,
) => Promise<number>;
type Place = {
  readonly url: string;
  readonly servers: Servers;
  readonly signal: AbortSignal;
  /** Sends a request and returns the response status, or 0 if there is none. */
  readonly send: Send;
  /** Sends the head of a request and leaves the rest to the caller. */
  open(from: From, method: string, path: string, headers?: Record<string, string>): ClientRequest;
};
/** A way to exhaust a server's resources. */
type AbuseScenario = {
  readonly server: "relay" | "domain" | "health";
  /** Settings of the way's own relay. */
  readonly relay?: Partial<RelayConfigInput>;
  /** Starts the abuse from these addresses and continues until the signal aborts. Resolves once it has taken effect. */
  abuse(place: Place, from: readonly From[]): Promise<unknown>;
  /** Makes an honest request and returns its status. */
  honest(place: Place, from: From, turn: number): Promise<number>;
};

let count = 0;
const fresh = (): Hex => testHash(0x10_0000 + count++);
const topic = testHash(7);

/** A message signed by a fresh key. */
async function post(
  { send }: Place,
  from: From,
  kind: "offer" | "redelivery",
  lifeS = 600,
  headers = {},
): Promise<number> {
  const createdAt = unixSeconds(systemClock);
  const times = { topic, createdAt, expiry: createdAt + lifeS };
  const draft =
    kind === "offer"
      ? { ...times, kind, body: { sealed: Buffer.alloc(6_000, 1).toString("base64") } }
      : { ...times, kind, body: { reason: `again ${count}` } };
  const message = encodeEnvelope(await signEnvelope(draft, privateKeyToAccount(fresh()), testDomain));
  return send(from, "POST", "/v1/messages", message, headers);
}
function upload({ send }: Place, from: From): Promise<number> {
  const { cid, bytes } = blocksOf(Buffer.from(fresh()))[0] as { cid: string; bytes: Uint8Array };
  return send(from, "PUT", `/ipfs/${cid}`, bytes, { "content-type": "application/vnd.ipld.raw" });
}
const askKey = ({ send, servers: { dataset } }: Place, from: From): Promise<number> =>
  send(from, "POST", "/v1/keys", { dataset, asker: testAddress(1) });
const read = ({ send }: Place, from: From): Promise<number> => send(from, "GET", `/v1/topics/${topic}/messages`);

/** Each address takes all that it gets. */
const takeAll = (from: readonly From[], take: (from: From) => Promise<number>): Promise<unknown> =>
  Promise.all(
    from.map(async (one) => {
      while ((await take(one)) < 300);
    }),
  );
/** Each address repeats a request with the given concurrency. */
async function repeat(
  { signal }: Place,
  from: readonly From[],
  atOnce: number,
  task: (from: From) => Promise<unknown>,
): Promise<void> {
  for (const one of from)
    for (let n = 0; n < atOnce; n++)
      void (async () => {
        while (!signal.aborted) {
          await task(one);
          await sleep(20);
        }
      })();
  await sleep(500);
}
/** Opens requests that never finish, and reopens any that are cut off. */
const hold = (
  place: Place,
  from: readonly From[],
  atOnce: number,
  method: string,
  path: string,
  headers = {},
): Promise<void> =>
  repeat(place, from, atOnce, async (one) => {
    const held = place.open(one, method, path, headers);
    held.on("response", (answer: IncomingMessage) => answer.resume());
    const drip = setInterval(() => method !== "GET" && held.write("x"), 500);
    await new Promise((resolve) => held.once("close", resolve));
    clearInterval(drip);
  });
const json = { "content-type": "application/json" };
const rawBlock = { "content-type": "application/vnd.ipld.raw" };
const someBlock = `/ipfs/${blocksOf(Buffer.from("x"))[0]?.cid}`;

/** Every known exhaustion scenario, each with the honest request to try during it. */
const ways: Readonly<Record<string, AbuseScenario>> = {
  "uploads that come drop by drop": {
    server: "relay",
    abuse: (place, from) => hold(place, from, 8, "PUT", someBlock, { ...rawBlock, "content-length": "30000" }),
    honest: upload,
  },
  "tiny blocks": {
    server: "relay",
    relay: { limits: { blockBytes: 512 * 1024 } },
    abuse: (place, from) => takeAll(from, (one) => upload(place, one)),
    honest: upload,
  },
  "a full topic": {
    server: "relay",
    relay: { limits: { offersPerTopic: 128 } },
    abuse: (place, from) => takeAll(from, (one) => post(place, one, "offer")),
    honest: (place, from) => post(place, from, "offer"),
  },
  "a port for each call": {
    server: "relay",
    relay: { trustProxy: 1 },
    abuse: (place, [one = ""]) =>
      takeAll([one], () => post(place, one, "redelivery", 600, { "x-forwarded-for": `198.51.100.7:${1_000 + count}` })),
    honest: (place, from, turn) => post(place, from, "redelivery", 600, { "x-forwarded-for": `203.0.113.${turn}` }),
  },
  "messages that ended": {
    server: "relay",
    relay: { limits: { messages: 100 } },
    abuse: async (place, from) => {
      for (let n = 0; n < 15; n++) await Promise.all(from.map((one) => post(place, one, "redelivery", 2)));
      await sleep(2_000);
    },
    honest: (place, from) => post(place, from, "redelivery"),
  },
  "bodies without end": {
    server: "relay",
    abuse: (place, from) =>
      repeat(place, from, 2, async (one) => {
        const endless = place.open(one, "POST", "/v1/messages", json);
        const chunk = Buffer.alloc(65_536);
        const write = (): void => {
          while (!endless.destroyed && endless.write(chunk));
        };
        endless.on("drain", write).on("response", (answer: IncomingMessage) => answer.resume());
        write();
        await new Promise((resolve) => endless.once("close", resolve));
      }),
    honest: (place, from) => post(place, from, "redelivery"),
  },
  "a crowd of readers": {
    server: "relay",
    abuse: async (place, from) => {
      await hold(place, from, 50, "GET", `/v1/topics/${topic}/events`);
      await repeat(place, from.slice(0, 1), 1, (one) => post(place, one, "redelivery"));
    },
    honest: read,
  },
  "looks at streams": {
    server: "relay",
    abuse: (place, from) => repeat(place, from, 16, (one) => place.send(one, "HEAD", `/v1/topics/${topic}/events`)),
    honest: (place, from) => place.send(from, "GET", `/v1/topics/${testHash(8)}/messages?waitMs=50`),
  },
  "large pages": {
    server: "relay",
    abuse: async (place, from) => {
      await takeAll(from.slice(0, 2), (one) => post(place, one, "offer"));
      await repeat(place, from, 4, (one) => read(place, one));
    },
    honest: read,
  },
  "connections that say nothing": {
    server: "relay",
    relay: { limits: { connections: 256, connectionsPerSource: 64 } },
    abuse: (place, from) => hold(place, from, 70, "POST", "/v1/messages", { ...json, "content-length": "9" }),
    honest: read,
  },
  "questions that come drop by drop": {
    server: "domain",
    abuse: (place, from) => hold(place, from, 16, "POST", "/v1/keys", { ...json, "content-length": "30000" }),
    honest: askKey,
  },
  "all one-time keys": {
    server: "domain",
    abuse: (place, from) => takeAll(from, (one) => askKey(place, one)),
    honest: askKey,
  },
  "questions that are refused": {
    server: "domain",
    abuse: (place, from) =>
      repeat(place, from, 4, (one) => place.send(one, "POST", "/v1/questions", place.servers.refused)),
    honest: ({ send, servers }, from) => send(from, "POST", "/v1/questions", servers.question),
  },
  "looks at the chain": {
    server: "health",
    abuse: (place, from) => repeat(place, from, 4, (one) => place.send(one, "GET", "/ready")),
    honest: ({ send }, from) => send(from, "GET", "/ready"),
  },
};

/** Timeout for an honest caller. */
const TIMEOUT_MS = 10_000;

/**
 * Runs each scenario from several addresses alongside honest callers.
 *
 * @param calls - Honest calls per scenario, each from its own address.
 * @returns The percentage of honest calls served, by scenario.
 */
export async function runAbuseScenarios(
  calls: number,
  onWay?: (name: string, percent: number) => void,
): Promise<Record<string, number>> {
  const relays = Object.fromEntries(
    Object.entries(ways).flatMap(([name, { server, relay = {} }]) => (server === "relay" ? [[name, relay]] : [])),
  );
  const script = join(import.meta.dirname, "servers.ts");
  const child = spawn(process.execPath, [script, JSON.stringify(relays)], { stdio: ["pipe", "pipe", "inherit"] });
  const results: Record<string, number> = {};
  const exit = once(child, "exit");
  try {
    const ended = exit.then(() => Promise.reject(new Error("the servers ended")));
    ended.catch(() => {});
    const [line] = (await Promise.race([once(createInterface({ input: child.stdout }), "line"), ended])) as [string];
    const servers = JSON.parse(line) as Servers;
    for (const [index, [name, way]] of Object.entries(ways).entries()) {
      const stop = new AbortController();
      const url = way.server === "relay" ? (servers.relays[name] as string) : servers[way.server];
      const place = placeAt(url, servers, stop.signal);
      await way.abuse(
        place,
        Array.from({ length: 8 }, (_, n) => `127.${index + 1}.1.${n + 1}`),
      );
      let served = 0;
      for (let turn = 0; turn < calls; turn++) {
        const status = await way.honest(place, `127.${index + 1}.2.${turn + 1}`, turn);
        if (status >= 200 && status < 300) served++;
      }
      stop.abort();
      results[name] = Math.round((100 * served) / calls);
      onWay?.(name, results[name]);
    }
    return results;
  } finally {
    child.stdin.end();
    // What's measured next counts the memory of every child.
    await exit;
  }
}

function placeAt(url: string, servers: Servers, signal: AbortSignal): Place {
  const open: Place["open"] = (localAddress, method, path, headers = {}) => {
    const call = request(url + path, { method, headers, localAddress, agent: false });
    const stop = (): void => void call.destroy();
    signal.addEventListener("abort", stop, { once: true });
    call.on("error", () => {}).once("close", () => signal.removeEventListener("abort", stop));
    call.flushHeaders();
    return call;
  };
  const send: Send = (from, method, path, body, headers = json) =>
    new Promise((resolve) => {
      const bytes = body instanceof Uint8Array || body === undefined ? body : Buffer.from(JSON.stringify(body));
      const length = bytes === undefined ? {} : { "content-length": String(bytes.length) };
      const call = open(from, method, path, { ...json, ...headers, ...length });
      call.setTimeout(TIMEOUT_MS, () => call.destroy());
      call.once("response", (answer) => answer.resume().once("end", () => resolve(answer.statusCode ?? 0)));
      call.once("close", () => resolve(0)).end(bytes);
    });
  return { url, servers, signal, send, open };
}
