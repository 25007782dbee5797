// The load of `npm run bench -- relays`.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:http";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { connectPostgres, moveToPostgres } from "@quorate/cluster/internal";
import { type Hex, pause, systemClock, unixSeconds } from "@quorate/core/internal";
import { getRelayStorage } from "@quorate/relay/internal";
import { startTcpLink, testDomain, testHash } from "@quorate/testkit";
import { encodeEnvelope, type MessagePage, signEnvelope } from "@quorate/wire/internal";
import { privateKeyToAccount } from "viem/accounts";
import { pickSize } from "./options.ts";

const CLIENTS = pickSize(96, 6);
const LIGHT_CLIENTS_PER_PROCESS = 2;
const [TOPICS, SENDERS] = [pickSize(200, 4), pickSize(100, 4)];
const KILLS = pickSize(3, 1);
/** A measurement ends after this long, or when it runs out of messages. */
const PHASE_MS = 4_000;
/** All messages come from one address. The storage quotas keep their defaults. */
const LIMITS = { writesPerMinute: 10_000_000, othersPerTopic: 10_000, perSenderAndTopic: 1_000 };

type Message = { readonly topic: Hex; readonly reason: string; readonly body: string };
type Messages = Readonly<Record<"warmUp" | "heavy" | "light" | "kills", readonly Message[]>>;
type Setup = { readonly url: string; readonly checkout: string; readonly delayMs: number; readonly messages: Messages };
type Relay = { child?: ChildProcess; url?: string | undefined; readonly dataDir: string };

/** Signs each phase's messages in advance, `count` of them for the heavy load. */
export async function signMessages(count: number): Promise<Messages> {
  const signers = Array.from({ length: SENDERS }, (_, index) => privateKeyToAccount(testHash(index + 1)));
  const createdAt = unixSeconds(systemClock);
  let next = 0;
  const sign = (length: number): Promise<Message[]> =>
    Promise.all(
      Array.from({ length }, async () => {
        const index = next++;
        const [topic, reason] = [testHash(index % TOPICS), `message ${index}`];
        const draft = { kind: "redelivery" as const, topic, body: { reason }, createdAt, expiry: createdAt + 3_600 };
        const envelope = await signEnvelope(draft, signers[index % SENDERS] ?? assert.fail(), testDomain);
        return { topic, reason, body: JSON.stringify(encodeEnvelope(envelope)) };
      }),
    );
  const [warmUp, heavy, light, kills] = [count / 2, count, count / 4, KILLS * 3 * CLIENTS];
  return { warmUp: await sign(warmUp), heavy: await sign(heavy), light: await sign(light), kills: await sign(kills) };
}

/** Runs all phases against a new relay with this many processes. */
export async function measureRelays({ url, checkout, delayMs, messages }: Setup, count: number) {
  await using stack = new AsyncDisposableStack();
  const folder = stack.adopt(mkdtempSync(join(tmpdir(), "quorate-relays-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  const link = stack.use(await startTcpLink([url], delayMs));
  const agent = stack.adopt(new Agent({ keepAlive: true }), (used) => used.destroy());
  const database = stack.adopt(await connectPostgres(url), (client) => client.end());
  await moveToPostgres(getRelayStorage(join(folder, "first")), { url, name: `${count} processes` });
  // The move blocks this thread, so it couldn't have gone through the link.
  const file = join(folder, "first", "database.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), url: link.url }));

  async function kill(relay: Relay): Promise<void> {
    relay.url = undefined;
    if (relay.child?.kill("SIGKILL")) await once(relay.child, "exit");
  }
  async function start(relay: Relay): Promise<void> {
    const settings = JSON.stringify({ dataDir: relay.dataDir, markets: [testDomain], port: 0, limits: LIMITS });
    const program = join(checkout, "test", "integration", "relay", "relay-process.ts");
    const env = { ...process.env, NODE_COMPILE_CACHE: join(folder, "cache") };
    const child = spawn(process.execPath, [program, settings], { env, stdio: ["ignore", "pipe", "inherit"] });
    relay.child = child;
    const first = await createInterface(child.stdout)[Symbol.asyncIterator]().next();
    relay.url = first.value ?? assert.fail("the relay ended before it listened");
  }
  const relays: Relay[] = Array.from({ length: count }, (_, index) => ({ dataDir: join(folder, `${index}`) }));
  for (const relay of relays) {
    cpSync(join(folder, "first"), relay.dataDir, { recursive: true });
    stack.defer(() => kill(relay));
  }
  // The second release can't create its tables from several processes at once.
  for (const group of [relays.slice(0, 1), relays.slice(1)]) await Promise.all(group.map(start));

  const acknowledged: Message[] = [];
  /** Posts until a process acknowledges. If one is down, a load balancer would pick the next. */
  async function post(message: Message, client: number): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      const base = relays[(client + attempt) % count]?.url;
      const answer = base === undefined ? undefined : await send(agent, `${base}/v1/messages`, message.body);
      if (answer !== undefined && answer.status < 300) return void acknowledged.push(message);
      assert.equal(answer, undefined, "the relay refused a message");
      if (attempt >= count - 1) await pause(100);
    }
  }
  async function run(list: readonly Message[], clients: number, limitMs = PHASE_MS) {
    const [queue, before, busyBefore, startedAt] = [
      list.values(),
      acknowledged.length,
      readBusyMs(),
      performance.now(),
    ];
    await Promise.all(
      Array.from({ length: clients }, async (_, client) => {
        for (const message of queue) {
          await post(message, client);
          if (performance.now() - startedAt > limitMs) return;
        }
      }),
    );
    const ms = performance.now() - startedAt;
    const stored = acknowledged.length - before;
    return {
      stored,
      perSecond: Math.round((stored * 1_000) / ms),
      coresBusy: Number(((readBusyMs() - busyBefore) / ms).toFixed(2)),
    };
  }

  /** Also finds out who used the processor. */
  async function measure(...load: Parameters<typeof run>) {
    const readTimes = async () => {
      const { rows } = await database.query("SELECT pid FROM pg_stat_activity");
      const pids = {
        relays: relays.map(({ child }) => child?.pid ?? 0),
        postgres: rows.map(({ pid }) => Number(pid)),
        clients: [process.pid],
      };
      return Object.entries(pids).flatMap(([who, list]) => list.map((pid) => ({ who, pid, ms: readCpuMs(pid) })));
    };
    const before = new Map((await readTimes()).map(({ pid, ms }) => [pid, ms]));
    const result = await run(...load);
    const cpuMsPerMessage: Record<string, number> = {};
    for (const { who, pid, ms } of await readTimes())
      cpuMsPerMessage[who] = (cpuMsPerMessage[who] ?? 0) + Math.max(0, ms - (before.get(pid) ?? 0)) / result.stored;
    for (const [who, ms] of Object.entries(cpuMsPerMessage)) cpuMsPerMessage[who] = Number(ms.toFixed(2));
    return { ...result, cpuMsPerMessage };
  }

  await run(messages.warmUp, CLIENTS, 1.5 * PHASE_MS);
  const heavy = await measure(messages.heavy, CLIENTS);
  const light = await measure(messages.light, LIGHT_CLIENTS_PER_PROCESS * count, PHASE_MS / 2);
  const size = messages.kills.length / KILLS;
  for (let round = 0; round < KILLS; round++) {
    const [victim, goal] = [relays[round % count] ?? assert.fail(), acknowledged.length + size / 3];
    const strike = async (): Promise<void> => {
      while (acknowledged.length < goal) await pause(1);
      await kill(victim);
      await start(victim);
    };
    await Promise.all([run(messages.kills.slice(round * size, (round + 1) * size), CLIENTS, Infinity), strike()]);
  }
  const stored = await readReasons(relays[0]?.url ?? assert.fail());
  const lost = acknowledged.filter(({ reason }) => !stored.has(reason)).length;
  return { heavy, light, lost, acknowledged: acknowledged.length, killed: KILLS };
}

/** Returns undefined if the connection broke. `fetch` would cost as much processor time as the relay. */
function send(agent: Agent, url: string, body: string): Promise<{ status: number; reply: unknown } | undefined> {
  return new Promise((done) => {
    request(url, { method: "POST", agent, headers: { "content-type": "application/json" } }, (response) =>
      json(response).then(
        (reply) => done({ status: response.statusCode ?? 0, reply }),
        () => done(undefined),
      ),
    )
      .on("error", () => done(undefined))
      .end(body);
  });
}

async function readReasons(base: string): Promise<ReadonlySet<string>> {
  const reasons = new Set<string>();
  const read = async (topic: Hex, query = ""): Promise<void> => {
    const page = (await (await fetch(`${base}/v1/topics/${topic}/messages${query}`)).json()) as MessagePage;
    for (const { message } of page.messages) reasons.add((message as { body: { reason: string } }).body.reason);
    if (page.more) await read(topic, `?after=${page.cursor}`);
  };
  await Promise.all(Array.from({ length: TOPICS }, (_, index) => read(testHash(index))));
  return reasons;
}

/** A process's processor time, or 0 if it has ended. Linux counts in hundredths of a second. */
function readCpuMs(pid: number): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * 10;
  } catch {
    return 0;
  }
}

/** The time that all cores have spent working. */
function readBusyMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
}
