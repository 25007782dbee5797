import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { defaultWindowLimits, Flag, type Hex, requirementsOf, silentLogger } from "@quorate/core/internal";
import { fitWindows } from "@quorate/sdk/internal";
import { buildManifest, buildPlaces, seededRandom, testAddress, testDomain, testHash } from "@quorate/testkit";
import { buildPolicy, FakeRelays, fakeReader, memoryDb } from "../../testing/ports.ts";
import { World, type WorldOptions } from "../../testing/world.ts";
import type { JournalEntry } from "../journal/journal-entry.ts";
import { applyMessage } from "../journal/reduce.ts";
import { type AgentState, emptyState, type JobState } from "../journal/state.ts";
import { createAgentStore } from "../journal/store.ts";
import { createSharedQueue } from "../offers/fair-queue.ts";
import { GasLedger } from "../offers/gas-losses.ts";
import { OfferMaker } from "../offers/offer-maker.ts";
import { isTemporary, type WaitingRequest } from "../offers/request-queue.ts";
import type { AnswerProgress } from "../performing/answer.ts";
import type { AgentPorts } from "../runtime/agent-ports.ts";
import { getPublicTerms } from "../runtime/presence.ts";
import { judgeBacklog } from "./backlog.ts";
import { readDiskSpace } from "./disk.ts";
import { getHolding, getOfferHolding, type Holding, listHoldings } from "./holdings.ts";
import { RunQueue } from "./schedule.ts";
import { judgeShares } from "./shares.ts";

const SEED = Number(process.env.SEED ?? 1);
const UNIT = 1_000_000n;
const DEPOSIT = 10n * UNIT;
const GAS = 20_000_000n;
const [member, stranger, otherStranger] = [testAddress(0x31), testAddress(0x32), testAddress(0x33)];
const provider = buildPlaces(3)[0]?.provider as Hex;
const lists = { policy: buildPolicy(), members: [member] };
const { signal } = new AbortController();

const { commitWindow } = fitWindows({
  chainId: 8_453,
  wallTimeMs: 60_000,
  packageBytes: 1_000,
  providers: [{ terms: getPublicTerms(lists.policy, []) }],
  limits: defaultWindowLimits,
});

let nonce = 0n;

/** A default job, unless it's changed. */
function buildJob(changes: WorldOptions, seconds = 60) {
  const world = new World({ nonce: nonce++, expiry: 2 ** 32, bond: 100_000n, commitWindow, ...changes });
  const { limits, ...rest } = requirementsOf(buildManifest());
  const requirements = { ...rest, limits: { ...limits, wallTimeMs: 1_000 * seconds } };
  return { world, jobId: world.jobId, request: world.request, requirements };
}
type Job = ReturnType<typeof buildJob>;

type Changes = { deposit?: bigint; price?: bigint; gas?: bigint; allow?: readonly Hex[] };

/** A launched market's defaults: with test money, and with real money. */
const LAUNCHED = [
  { deposit: 10n * UNIT, price: UNIT / 10n },
  { deposit: 400n * UNIT, price: UNIT },
] as const;

/** An agent's offers and slots, on a chain that only locks bonds. */
function createProvider(slots: number, members = [member], changes: Changes = {}) {
  const { deposit = DEPOSIT, price = 1_000n, gas = GAS, allow = [] } = changes;
  const waiting = new Map<Hex, WaitingRequest>();
  const db = memoryDb();
  const store = createAgentStore(db);
  const queue = new RunQueue();
  const phases = new Map<Hex, AnswerProgress>();
  const running = new Map<Hex, () => void>();
  const chain = { now: 1_000_000, locked: 0n };
  let state: AgentState = emptyState;

  const getState = (): AgentState => ({ ...state, horizons: { head: { number: 9, timestamp: chain.now } } });
  const record = (entry: object): void => {
    const stamped = { ...entry, at: chain.now } as JournalEntry;
    if (stamped.kind === "offer-fixed") store.append([stamped]);
    state = applyMessage(state, { type: "journaled", entry: stamped });
  };
  const ports = {
    provider,
    members,
    db,
    domain: testDomain,
    policy: buildPolicy({
      maxConcurrentJobs: slots,
      limits: { wallTimeMs: 3_600_000 },
      tokens: { [testAddress(0x70ce)]: { prices: { base: price }, bond: { most: deposit } } },
      requesters: { mode: "any", allow },
    }),
    signer: { address: provider },
    secret: new Uint8Array(32),
    reader: fakeReader({ free: async () => deposit - chain.locked, gasBalance: async () => gas }),
    relays: new FakeRelays().client(),
    sandbox: { supports: () => true },
    logger: silentLogger,
  } as unknown as AgentPorts;
  const now = (): number => chain.now;
  const offers = new OfferMaker(ports, store, {
    polling: { refresh: async () => {}, getHeadTime: now, estimateChainTime: now, isBehind: () => false },
    ledger: new GasLedger(db, provider, provider),
    getStallReason: () => undefined,
    listWaiting: () => [...waiting.values()],
    phases,
    getState,
    record,
  });

  return {
    chain,
    store,
    offers,
    running,
    async ask({ jobId, request, requirements }: Job, isProbe = false): Promise<string> {
      const judgement = await offers.judge(request, requirements, signal, true);
      if (judgement.takes && !isProbe) offers.offer(jobId, request, requirements, judgement);

      waiting.delete(jobId);
      const { takes, reasons } = judgement;
      if (!takes && !isProbe && isTemporary(reasons)) waiting.set(jobId, { jobId, request, requirements, reasons });
      return reasons.map(({ code }) => code).join();
    },
    async open({ world, jobId, request }: Job, phase: AnswerProgress = "queued"): Promise<void> {
      chain.locked += request.bond;
      world.mine([world.opened()], chain.now).forEach(record);
      record({ kind: "panel-judged", jobId, stays: true, reasons: [] });
      phases.set(jobId, phase);
      if (phase !== "queued") return;

      const run = getHolding(ports, state.jobs.get(jobId) as JobState, chain.now) as Holding;
      void queue
        .enter(run, () => slots, signal)
        .then((leave) => {
          phases.set(jobId, "running");
          running.set(jobId, leave);
        });
      await setImmediate();
    },
    decline({ world }: Job): void {
      world.mine([{ eventName: "SeatDeclined", args: { provider, place: 0 } }], chain.now).forEach(record);
    },
    async finishRun(): Promise<void> {
      const [first] = running;
      if (first === undefined) return;

      const [jobId, leave] = first;
      record({ kind: "vote-fixed", jobId });
      running.delete(jobId);
      leave();
      await setImmediate();
    },
  };
}

test(`whatever strangers do, they hold at most half, and a member gets an offer (SEED=${SEED})`, async () => {
  const random = seededRandom(SEED);
  const answers = new Set<string>();

  for (const slots of [1, 1, 1, 2, 2, 2, 3, 4]) {
    const agent = createProvider(slots);
    let offered: Job[] = [];

    const request = async (): Promise<void> => {
      const terms = {
        requester: testAddress(0x100 + random.integer(0, 9)),
        bond: random.pick([0n, 100_000n, 2_000_000n, 5_000_000n, DEPOSIT]),
        commitWindow: random.pick([300, 1_200, 86_400]),
        callbackGas: random.pick([0, 0, 3_000_000]),
      };
      const job = buildJob(terms, random.pick([1, 600, 600, 3_600]));
      const answer = await agent.ask(job);
      for (const code of answer.split(",")) answers.add(code);
      if (answer === "TAKES") offered.push(job);
    };
    const open = async (): Promise<void> => {
      const job = offered.shift();
      if (job) await agent.open(job, random.pick(["queued", "queued", "fetching", "missing", "locked"] as const));
    };
    const cancel = (): void => {
      for (const { jobId } of offered) agent.store.markCanceled(jobId);
    };
    const letOffersExpire = (): void => {
      agent.chain.now += 300;
      offered = [];
    };

    for (let step = 0; step < 20; step++) {
      await request();
      await request();
      await random.pick([open, open, open, open, cancel, letOffersExpire, agent.finishRun])();

      assert.ok(offered.reduce((sum, job) => sum + job.request.bond, agent.chain.locked) <= DEPOSIT / 2n);
      assert.ok(agent.running.size <= Math.max(1, slots / 2));
      const half = buildJob({ requester: member, bond: DEPOSIT / 2n, callbackGas: 8_000_000 });
      assert.equal(await agent.ask(half, true), "TAKES");
    }
  }
  for (const code of ["TAKES", "STRANGER_SLOTS", "STRANGER_BONDS", "STRANGER_GAS"]) assert.ok(answers.has(code), code);
});

test("anyone's default job gets an offer and the next slot beside anyone's batch", async () => {
  for (const slots of [1, 2])
    for (const owner of [member, stranger])
      for (const requester of [member, stranger, otherStranger]) {
        const agent = createProvider(slots);
        const buildPart = (): Job => buildJob({ requester: owner, commitWindow: 3_600 }, 600);
        for (let part = buildPart(); (await agent.ask(part)) === "TAKES"; part = buildPart()) await agent.open(part);
        assert.ok(agent.chain.locked >= 300_000n, "the batch has at least three jobs");
        assert.equal(agent.offers.findShortage(), undefined);

        const job = buildJob({ requester });
        assert.equal(await agent.ask(job), "TAKES");
        await agent.open(job);
        await agent.finishRun();
        assert.ok(agent.running.has(job.jobId));
      }
});

test("after a stranger's run in the only slot, members have it for as long", () => {
  const hold = (requester: typeof member, seconds: number, changes: Partial<Holding> = {}): Holding => ({
    ...getOfferHolding(lists, buildJob({ requester }, seconds), 0),
    ...changes,
  });
  const holdings = [
    hold(stranger, 600, { stage: "running" }),
    hold(stranger, 600, { stage: "waiting", startBy: 0 }),
    hold(member, 60, { stage: "waiting" }),
  ];
  assert.equal(judgeBacklog(hold(member, 60), holdings, 1, 0), undefined);
});

test("an idle agent offers a stranger no more jobs than it would accept", async () => {
  const agent = createProvider(2);
  const answers = [];
  for (let count = 0; count < 4; count++)
    answers.push(await agent.ask(buildJob({ requester: stranger, commitWindow: 3_600 }, 600)));
  assert.deepEqual(answers, ["TAKES", "TAKES", "TAKES", "STRANGER_SLOTS"]);
});

test("no one bond takes the room of a first job at the README's price", async () => {
  for (const { deposit, price } of LAUNCHED) {
    const agent = createProvider(2, [member], { deposit, price });
    const ask = (requester: Hex, bond: bigint) => agent.ask(buildJob({ requester, bond, priceCeiling: price }));
    const largest = (2n * deposit) / 5n;

    assert.equal(await ask(stranger, largest + 1n), "STRANGER_BONDS");
    assert.equal(await ask(stranger, largest), "TAKES");
    assert.equal(await ask(otherStranger, 10n * price + 1n), "STRANGER_BONDS");
    assert.equal(await ask(otherStranger, UNIT), "TAKES");
  }
});

test("a busy stranger leaves a first job its bond, gas and slot, whether it pays or not", async () => {
  const cases = [
    { code: "STRANGER_BONDS", count: 4, bond: UNIT, gas: GAS },
    { code: "STRANGER_GAS", count: 2, bond: 1n, gas: 6_000_000n },
    { code: "STRANGER_SLOTS", count: 11, bond: 1n, gas: 10n * GAS },
  ];
  for (const { code, count, bond, gas } of cases)
    for (const paid of code === "STRANGER_SLOTS" ? [4, count] : [0, count]) {
      const agent = createProvider(2, [member], { ...LAUNCHED[0], gas });
      const terms = { bond, priceCeiling: UNIT };
      const jobs = Array.from({ length: count }, () => buildJob({ requester: stranger, ...terms }));
      for (const [index, job] of jobs.entries()) {
        assert.equal(await agent.ask(job), "TAKES");
        if (index < paid) await agent.open(job);
      }
      assert.equal(await agent.ask(buildJob({ requester: stranger, ...terms })), code);

      for (const job of jobs.slice(paid)) await agent.open(job);
      assert.equal(await agent.ask(buildJob({ requester: otherStranger, bond: UNIT, priceCeiling: UNIT })), "TAKES");
    }
});

test("a stranger can't take the kept slot by opening a long job first, or canceled ones", async () => {
  const agent = createProvider(2);
  const long = buildJob({ requester: stranger, commitWindow: 10_800 }, 600);
  assert.equal(await agent.ask(long), "TAKES");
  agent.store.markCanceled(long.jobId);

  assert.equal(await agent.ask(buildJob({ requester: stranger })), "TAKES");
  assert.equal(await agent.ask(buildJob({ requester: stranger })), "STRANGER_SLOTS");
});

test("an unpaid offer gives way to a stranger whom it keeps waiting, and they take turns", async () => {
  const agent = createProvider(2);
  const first = buildJob({ requester: stranger, bond: 3n * UNIT });
  const second = buildJob({ requester: otherStranger, bond: 3n * UNIT });
  const small = buildJob({ requester: testAddress(0x34) });
  for (const job of [first, small]) await agent.ask(job);
  assert.equal(await agent.ask(second), "STRANGER_BONDS");

  agent.chain.now += 240;
  assert.equal(await agent.ask(first), "OTHERS_WAITING");
  assert.equal(await agent.ask(small), "TAKES");

  agent.chain.now += 60;
  assert.equal(await agent.ask(first), "OTHERS_WAITING");
  assert.equal(await agent.ask(second), "TAKES");
  assert.equal(await agent.ask(first), "STRANGER_BONDS");
  assert.equal(await agent.ask(second), "OTHERS_WAITING");
});

test("a small first job's offer doesn't give way to a large request, or to a busy requester's", async () => {
  const build = (requester: Hex, bond: bigint): Job => buildJob({ requester, bond, priceCeiling: UNIT });

  for (const held of [0n, 155n * UNIT]) {
    const agent = createProvider(2, [member], LAUNCHED[1]);
    const small = build(stranger, (3n * UNIT) / 2n);
    assert.equal(await agent.ask(small), "TAKES");
    if (held > 0n) assert.equal(await agent.ask(build(otherStranger, held)), "TAKES");

    assert.equal(await agent.ask(build(otherStranger, 160n * UNIT - held)), "STRANGER_BONDS");
    assert.equal(await agent.ask(small), "TAKES");
  }
});

test("an unpaid offer is renewed beside requests that its end wouldn't help", async () => {
  const agent = createProvider(2, [member], LAUNCHED[0]);
  const build = (requester: Hex, bond: bigint, priceCeiling = UNIT) => buildJob({ requester, bond, priceCeiling });
  const slow = build(stranger, 4n * UNIT);
  await agent.ask(slow);

  assert.match(await agent.ask(build(stranger, UNIT)), /STRANGER_BONDS/);
  assert.equal(await agent.ask(build(otherStranger, 5n * UNIT)), "STRANGER_BONDS");
  assert.equal(await agent.ask(build(otherStranger, 2n * UNIT, 10n ** 18n)), "REQUESTER_UNFUNDED,STRANGER_BONDS");
  assert.equal(await agent.ask(build(otherStranger, UNIT)), "TAKES");
  assert.equal(await agent.ask(slow), "TAKES");
});

test("an allow-listed requester's unpaid offer gives way to a member, but not to a stranger", async () => {
  const listed = testAddress(0x35);
  const agent = createProvider(2, [member], { allow: [listed] });
  const unpaid = buildJob({ requester: listed, bond: DEPOSIT });
  await agent.ask(unpaid);

  assert.equal(await agent.ask(buildJob({ requester: stranger })), "BOND_NOT_COVERED");
  assert.equal(await agent.ask(unpaid), "TAKES");
  assert.equal(await agent.ask(buildJob({ requester: member })), "BOND_NOT_COVERED");
  assert.equal(await agent.ask(unpaid), "OTHERS_WAITING");
});

test("a provider without known requesters keeps nothing back", async () => {
  const agent = createProvider(2, []);
  for (const requester of [stranger, otherStranger]) {
    const job = buildJob({ requester, bond: DEPOSIT / 2n });
    assert.equal(await agent.ask(job), "TAKES");
    await agent.open(job);
  }
  assert.equal(agent.running.size, 2);
});

test("a job that can't run is no backlog", async () => {
  for (const [phase, expected] of [
    ["locked", "TAKES"],
    ["missing", "TAKES"],
    ["queued", "STRANGER_SLOTS"],
  ] as const) {
    const agent = createProvider(2);
    const job = buildJob({ requester: stranger, commitWindow: 1_200 }, 600);
    await agent.ask(job);
    await agent.open(job, phase);
    assert.equal(await agent.ask(buildJob({ requester: otherStranger, commitWindow: 1_200 }, 600)), expected);
  }
});

test("a declined job's bond counts while the market keeps it locked, and the agent says so", async () => {
  const agent = createProvider(2);
  for (const [index, bond] of [4n * UNIT, UNIT / 4n, UNIT / 4n, UNIT / 4n, UNIT / 4n].entries()) {
    const job = buildJob({ requester: testAddress(0x100 + index), bond, flags: Flag.SetVotes });
    assert.equal(await agent.ask(job), "TAKES");
    await agent.open(job, "locked");
    agent.decline(job);
  }

  assert.equal(await agent.ask(buildJob({ requester: otherStranger })), "STRANGER_BONDS");
  assert.equal(agent.offers.findShortage(), "STRANGER_BONDS");
});

test("an urgent job doesn't overtake one that it would make late", () => {
  const hold = (changes: Partial<Holding>): Holding => ({
    ...getOfferHolding(lists, buildJob({ requester: member }), 0),
    ...changes,
  });
  const judge = (startBy: number) =>
    judgeBacklog(hold({ startBy: 70 }), [hold({ stage: "running" }), hold({ stage: "waiting", startBy })], 1, 0);

  assert.equal(judge(120), undefined);
  assert.match(judge(119)?.message ?? "", /could make job .* late/);
});

test("an order's offers count once, for its consumer, and not against that order", () => {
  const order = { orderId: testHash(1), consumer: member };
  const offers = [1, 2].map(() => ({ ...buildJob({ requester: stranger }), order, chain: [], offer: { expiry: 9 } }));
  const state = { jobs: new Map(offers.map((job) => [job.jobId, job as unknown as JobState])) };
  const list = (beside: Parameters<typeof getOfferHolding>[1]) =>
    listHoldings({ ...lists, provider }, state, getOfferHolding(lists, beside, 0)).map((held) => held.isStranger);

  assert.deepEqual(list(buildJob({})), [false]);
  assert.deepEqual(list({ ...buildJob({}), order }), []);
});

test("strangers' stored and promised results get half of the disk, and one stranger not all of that", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-disk-"));
  const db = new DatabaseSync(join(folder, "agent.db"));
  t.after(() => {
    db.close();
    rmSync(folder, { recursive: true });
  });

  const store = createAgentStore(db);
  const offer = { price: 1n, roles: 1, expiry: 1, encryptionKey: testHash(1) };
  for (const requester of [member, stranger, otherStranger]) {
    const { jobId, request, requirements } = buildJob({ requester });
    store.append([{ kind: "offer-fixed", at: 0, jobId, request, requirements, offer }]);
    store.saveResult(jobId, new Uint8Array(100));
  }
  const strangers = readDiskSpace(db, store.getStoredBytes(), lists)?.strangers ?? new Map();
  assert.deepEqual(Object.fromEntries(strangers), {
    [stranger.toLowerCase()]: 100n,
    [otherStranger.toLowerCase()]: 100n,
  });

  const fits = (requester: Hex, total: bigint): boolean => {
    const job = { ...getOfferHolding(lists, buildJob({ requester }), 0), bytes: 40n };
    const small = { bond: 0n, gas: 0n, bytes: 40n };
    return judgeShares(job, [], { deposit: DEPOSIT, gas: GAS, disk: { total, strangers }, small }).length === 0;
  };
  assert.deepEqual([fits(testAddress(0x34), 480n), fits(testAddress(0x34), 479n)], [true, false]);
  assert.deepEqual([fits(stranger, 600n), fits(stranger, 590n)], [true, false]);
});

test("a flood of strangers' requests neither displaces a member's nor delays them by more than a turn", () => {
  const queue = createSharedQueue<number, string>(10, (owner) => owner !== "member");
  for (let key = 0; key < 50; key++) queue.add(key === 30 || key === 31 ? "member" : `${key}`, key, "");

  const first = [1, 2, 3, 4].map(() => queue.next()?.[0]);
  assert.ok(first.includes(30) && first.includes(31));
});
