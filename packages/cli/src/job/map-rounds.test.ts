import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, type Hex, RetryableError, type TaskResult } from "@quorate/core";
import type { MapParameters, MappedJob } from "@quorate/sdk";
import { testAddress, testHash } from "@quorate/testkit";
import type { MapState } from "./map-folder.ts";
import { MapRounds } from "./map-rounds.ts";

const PER_JOB = 2;
const ok: TaskResult = { kind: "ok", output: Uint8Array.of(1) };
const reported = new FatalError("JOB_REPORTED", "Providers couldn't finish it.");

type Ending = { readonly cost?: bigint; readonly error?: unknown };

/** Three jobs of two tasks, each of which may cost 300. `end` says what comes of the nth request for a job. */
function market(
  end: (number: number, attempt: number) => Ending | Promise<Ending>,
  { stoppers = [], earlier = {} }: { readonly stoppers?: readonly number[]; readonly earlier?: Partial<MapState> } = {},
) {
  const seen = { requested: [] as number[], leftOut: [] as number[][], results: [] as number[], said: [] as string[] };
  const saved: MapState[] = [];
  const parameters = {
    tasks: Array.from({ length: 3 * PER_JOB }, () => ({})),
    wishes: { priceCeiling: 100n, carrierFee: 0n, seats: 3 },
  } as unknown as MapParameters;
  const state = { chainId: 1, market: testAddress(1), work: "work", perJob: PER_JOB, jobs: new Map(), ...earlier };
  const say = (text: string): void => void seen.said.push(text);
  const rounds = new MapRounds(parameters, state, {
    async *run({ done, jobs, leaveOut }, onJob): AsyncGenerator<MappedJob> {
      seen.leftOut.push([...(leaveOut ?? [])]);
      for (const number of [0, 1, 2].filter((each) => !done?.has(each))) {
        if (!jobs?.has(number)) {
          const jobId: Hex = testHash(seen.requested.push(number));
          onJob(number, jobId);
          assert.equal(saved.at(-1)?.jobs.get(number), jobId, "a job is stored before it's paid for");
        }
        const { cost = 0n, error } = await end(number, seen.requested.filter((each) => each === number).length);
        yield { number, first: number * PER_JOB, cost, ...(error === undefined ? { results: [ok, ok] } : { error }) };
      }
    },
    findStoppers: async ({ leaveOut }, first) =>
      new Map(
        stoppers
          .filter((task) => task >= first && task < first + PER_JOB && !leaveOut?.has(task))
          .map((task) => [task, "It never ends."]),
      ),
    explain: async (error) => (error as Error).message,
    save: (next) => void saved.push(next),
    onResult: (index) => void seen.results.push(index),
    output: { progress: () => {}, step: say, warn: say },
    next: (words) => `quorate ${words}`,
    token: { format: (amount) => `${amount} USD` },
  });
  return { run: () => rounds.run(), seen, stored: () => saved.at(-1) };
}

const firstTryOfJob1 = (cost: bigint) => (number: number, attempt: number) =>
  number === 1 && attempt === 1 ? { cost: 50n, error: reported } : { cost };

test("a job that one task ended is requested again without it, and both payments are counted", async () => {
  const { run, seen, stored } = market(firstTryOfJob1(200n), { stoppers: [3] });
  assert.deepEqual(await run(), { problems: new Set(), cost: 650n, leftOut: { 3: "It never ends." } });
  assert.deepEqual(seen.requested, [0, 1, 2, 1]);
  assert.deepEqual(seen.leftOut, [[], [3]]);
  assert.deepEqual(seen.results.toSorted(), [0, 1, 2, 3, 4, 5]);
  assert.deepEqual(seen.said, ["Task 4 can't be finished, so it's left out. It never ends."]);
  assert.deepEqual([stored()?.lost, stored()?.isCollected], ["50", true]);
});

test("it's requested again up to the total that was agreed to, and not for one unit more", async () => {
  const within = market(firstTryOfJob1(275n), { stoppers: [3] });
  assert.equal((await within.run()).problems.size, 0);

  const beyond = market(firstTryOfJob1(276n), { stoppers: [3] });
  const { problems, cost } = await beyond.run();
  assert.deepEqual([beyond.seen.requested, cost], [[0, 1, 2], 602n]);
  assert.match([...problems].join(), /costs up to 300 USD, so the total could be more than you agreed to/);
  assert.deepEqual([...(beyond.stored()?.jobs.keys() ?? [])], [0, 2]);

  // Whoever runs the command again has agreed.
  const again = market(() => ({ cost: 276n }), { earlier: { ...beyond.stored() } });
  assert.equal((await again.run()).cost, 878n);
  assert.deepEqual([again.seen.requested, again.seen.leftOut], [[1], [[3]]]);
});

test("a job that fails for no task's fault isn't paid for again by itself", async () => {
  const { run, seen } = market(firstTryOfJob1(1n));
  assert.deepEqual([...(await run()).problems], [reported.message]);
  assert.deepEqual(seen.requested, [0, 1, 2]);
});

test("a paid job whose result hasn't come is kept, so the next run fetches it and doesn't pay twice", async () => {
  const late = new RetryableError("RESULT_NOT_DELIVERED", "No result yet.");
  const { run, stored } = market((number) => (number === 2 ? { error: late } : { cost: 1n }));
  await run();
  assert.deepEqual([stored()?.jobs.has(2), stored()?.isCollected, stored()?.lost], [true, false, undefined]);
});

test("a job that holds everything up is named after two minutes without a result, once", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { run, seen } = market((number) => {
    if (number !== 1) return {};
    t.mock.timers.tick(120_000);
    assert.deepEqual(seen.said, [], "the first job has just ended");
    for (const _ of [1, 2]) t.mock.timers.tick(120_000);
    return {};
  });
  await run();
  assert.equal(seen.said.length, 1);
  assert.match(seen.said.join(), /^still waiting for job 2\..*quorate job watch 0x00000000$/);
});

test("a settled job whose results haven't arrived is counted, and isn't stored as lost", async () => {
  const error = new RetryableError("RESULT_NOT_DELIVERED", "Nobody delivered it.");
  const { run, stored } = market((number) => (number === 1 ? { cost: 200n, error } : { cost: 200n }));
  assert.equal((await run()).cost, 600n);
  assert.deepEqual([stored()?.lost, stored()?.jobs.has(1)], [undefined, true]);
});
