import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { Hex } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import type { Token } from "../chain/token.ts";
import { parseJobOptions, type RequestOptions } from "../job/request/request.ts";
import { loadPackage } from "../package/load-package.ts";
import { forgetRun, takeRunNote } from "./run-note.ts";

const jobId = testHash(1);
const FILES = { "sum.js": "print(42)", "list.csv": "name\nAda\nBela\n", "hours.csv": "group,amount\nAda,7\nBela,8\n" };
const FLAGS = { price: "150", seats: "3", spares: "1", shadows: "0", callout: "10", standby: "5", via: "relays" };
const WINDOWS = { commitWindow: "1h", revealWindow: "1h", offerWindow: "1h" };

/** Commands, with the names that release 01d8f3d9 gave their notes. */
const RELEASED: readonly (readonly [name: string, program: string, options: Partial<RequestOptions>])[] = [
  ["bfece8c7fa0ff154ee1cf9eac92f893e", "sum.js", {}],
  [
    "184912eabec5878a1afbc9d80213e621",
    "sum.js",
    {
      bond: "9",
      carrierFee: "2",
      quorum: "3",
      setVotes: true,
      callback: testAddress(4),
      callbackGas: "5",
      public: true,
    },
  ],
  ["16dab21c1ba7dfcced6670e9bc7568b5", "totals", { data: ["hours.csv"] }],
  ["6bfec42999e1ac444cd981d4653850e5", "draw", { data: ["list.csv"], set: [`seed=${"7".repeat(64)}`, "from=me"] }],
];

/** Creates a state folder in which that release was interrupted. */
function stopped(t: TestContext, [name, program, typed] = RELEASED[0] as (typeof RELEASED)[number]) {
  const home = mkdtempSync(join(tmpdir(), "quorate-runs-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  for (const [file, text] of Object.entries(FILES)) writeFileSync(join(home, file), text);
  mkdirSync(join(home, "runs"));
  const note = (number: number, value: object): void =>
    writeFileSync(join(home, "runs", `${name}-${number}.json`), JSON.stringify({ at: Date.now(), ...value }));
  note(0, { jobId });
  const take = async (changes: Partial<RequestOptions> = {}, isPaid = async (_: Hex) => true) => {
    const options = {
      ...FLAGS,
      ...WINDOWS,
      ...typed,
      data: typed.data?.map((file) => join(home, file)) ?? [],
      ...changes,
    };
    const pkg = await loadPackage(program in FILES ? join(home, program) : program, options, home);
    const token = { address: testAddress(3), parse: BigInt } as unknown as Token;
    const jobOptions = { ...parseJobOptions(options, token), priceCeiling: BigInt(options.price ?? 0) };
    const scope = { chainId: 31337, market: testAddress(1), requester: testAddress(2) };
    const taken = await takeRunNote(
      home,
      { ...scope, pkg, options: jobOptions, label: program, public: options.public },
      isPaid,
    );
    t.after(() => taken?.unlock());
    return taken;
  };
  return { home, note, take };
}

for (const command of RELEASED) {
  test(`finds the job of an interrupted release: ${command[1]} ${Object.keys(command[2]).join(" ")}`, async (t) => {
    const { take } = stopped(t, command);
    assert.equal(await take({ price: "151" }), undefined);
    assert.equal((await take())?.jobId, jobId);
  });
}

test("concurrent commands each get a different noted job, and never an unpaid one", async (t) => {
  const { note, take } = stopped(t);
  note(1, { jobId: testHash(2) });
  note(2, { jobId: testHash(3) });
  const next = async () => (await take({}, async (job) => job !== testHash(2)))?.jobId;
  assert.deepEqual([await next(), await next(), await next()], [jobId, testHash(3), undefined]);
});

test("deletes the note once the job's result was shown", async (t) => {
  const { home, take } = stopped(t);
  forgetRun(home, testHash(2));
  const taken = await take();
  assert.equal(taken?.jobId, jobId);
  forgetRun(home, jobId);
  await taken?.unlock();
  assert.deepEqual(readdirSync(join(home, "runs")), []);
});

test("ignores expired and damaged notes", async (t) => {
  const { note, take } = stopped(t);
  note(0, { jobId, at: Date.now() - 23 * 3_600_000 });
  note(1, { jobId: "../keys/user" });
  assert.equal(await take(), undefined);
});
