// From version 1.2 on, these programs stream their table. They accept, refuse and compute what 1.1 does, apart from what
// a later version adds.
import assert from "node:assert/strict";
import * as crypto from "node:crypto";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram, rewardOf } from "@quorate/programs";
import fc from "fast-check";
import { getAddress } from "viem";
import { getResult, run } from "./run.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const SEED = [`seed=${"5".repeat(64)}`, "from=a test"];
const RUNS = { numRuns: 3_000 };

class Refusal extends Error {}

/**
 * Compiles a ready program for this process, which allows far more runs than the sandbox. The function returns its
 * result, or undefined if it refuses.
 *
 * @param chunkBytes Replaces its chunk size, so that small tables have chunk boundaries too.
 */
async function compile(name: string, chunkBytes = 65_536) {
  const source = await (findProgram(name) ?? assert.fail(name)).source();
  const [, main] = /^export default function (\w+)/m.exec(source) ?? [];
  const body = source.replace("export default ", "").replace("CHUNK_BYTES = 65536", `CHUNK_BYTES = ${chunkBytes}`);
  const program = new Function("quorate", "console", "require", `${body}\nreturn ${main}(quorate);`);

  return (table: string, args: readonly string[]): unknown => {
    const bytes = utf8(table);
    const files = { names: () => ["table.csv"], bytes: () => bytes, text: () => new TextDecoder().decode(bytes) };
    const exit = (): never => {
      throw new Refusal();
    };
    try {
      return program({ args, files, exit }, { log() {} }, () => crypto);
    } catch (error) {
      if (error instanceof Refusal) return undefined;
      throw error;
    }
  };
}

/** Mostly the usual value, so that many tables have a result. */
const mostly = (usual: fc.Arbitrary<string>, ...odd: readonly string[]): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: usual, weight: 12 }, { arbitrary: fc.constantFrom(...odd), weight: 1 });

const TOTALS = [
  "Total",
  "grand total",
  "Sub-total",
  "1. Summe:",
  "Sum",
  "Total Energies",
  "all",
  "合計",
  "to\u200btal",
];
const SPELLINGS = [
  "Ada",
  "ADA",
  "A da",
  "Béla",
  "Be\u0301la",
  "Weiß",
  "Weiss",
  "\u200b",
  "",
  "name",
  "group",
  "\ufffd",
];
const QUOTES = ['"Lovelace, Ada"', '"two\nlines"', '"a ""b""\r\nc"', '"open', '5" disk', '"a"b', ' "x" '];
const labels = (most: number): fc.Arbitrary<string> =>
  mostly(
    fc.nat(most).map((n) => `Entry ${n}`),
    ...TOTALS,
    ...SPELLINGS,
    ...QUOTES,
  );
const counts = mostly(fc.nat(4).map(String), "", "x", "123", "\u200e2");
const amounts = mostly(
  fc.oneof(counts, fc.constantFrom("2.5", "1.125", "0.10")),
  ...["1.250", '"1,250"', '"2,5"', '"1.234,50"', '"1,234.50"', "-2", "− 1", "+3", "1e3", "amount", "0.125"],
);
const accounts = mostly(
  fc.tuple(fc.nat(60), fc.boolean()).map(([n, hasChecksum]) => {
    const account = `0x${crypto.hash("sha1", String(n))}`;
    return hasChecksum ? getAddress(account) : account;
  }),
  ...[`0x${"0".repeat(40)}`, `0x${"aB".repeat(20)}`, `0X${"AB".repeat(20)}`, `\u200e0x${"1".repeat(40)}`, "0x12", ""],
);

/** Tables with some of these columns, in any order and dialect. */
function tables(needed: Record<string, fc.Arbitrary<string>>, optional: typeof needed): fc.Arbitrary<string> {
  const columns = fc
    .subarray(Object.entries(optional))
    .map((more) => [...Object.entries(needed), ...more])
    .chain((all) => fc.shuffledSubarray(all, { minLength: all.length }));

  return columns.chain((chosen) => {
    const row = fc.tuple(...chosen.map(([, cell]) => cell));
    return fc
      .record({
        rows: fc.array(fc.oneof({ arbitrary: row, weight: 15 }, fc.constant([" ", ""])), { maxLength: 7 }),
        separator: fc.constantFrom(",", ",", ";", "\t"),
        start: mostly(fc.constant(""), "\ufeff", "\n \n", "sep=;\n"),
        lineEnd: fc.constantFrom("\n", "\r\n", "\r"),
        isEnded: fc.boolean(),
      })
      .map(({ rows, separator, start, lineEnd, isEnded }) => {
        const lines = [chosen.map(([name]) => name), ...rows].map((cells) => cells.join(separator));
        return start + lines.join(lineEnd) + (isEnded ? lineEnd : "");
      });
  });
}

const CASES = {
  draw: [
    tables({ name: labels(200) }, { tickets: counts, note: labels(3) }),
    fc.subarray(["seats=3", "total-line=data"]).map((args) => [...SEED, ...args]),
  ],
  totals: [
    tables({ group: labels(3) }, { amount: amounts, note: labels(3) }),
    fc.constantFrom([], [], ["decimal=point"], ["decimal=comma"], ["total-line=data"]),
  ],
  "reward-root": [
    tables({ account: accounts, amount: amounts }, { beneficiary: fc.oneof(fc.constant(""), accounts) }),
    fc
      .subarray(["tree=packed", "twice=add", `for=0x${crypto.hash("sha1", "1")}`])
      .map((args) => ["decimals=3", ...args]),
  ],
} as const;

for (const [name, [table, settings]] of Object.entries(CASES)) {
  test(`${name} gives the result of 1.1 and 1.2, and refuses the same tables`, async () => {
    const [before, released] = await Promise.all([compile(`${name}@1.1`), compile(`${name}@1.2`)]);
    const [now, chunked] = await Promise.all([compile(name), compile(name, 12)]);
    let results = 0;

    const property = fc.property(table, settings as fc.Arbitrary<readonly string[]>, (text, args) => {
      const expected = before(text, args);
      if (expected !== undefined) results += 1;
      assert.deepEqual([released(text, args), now(text, args), chunked(text, args)], [expected, expected, expected]);
    });
    fc.assert(property, name === "reward-root" ? { numRuns: 600 } : RUNS);
    assert.ok(results > 50, `only ${results} tables had a result`);
  });
}

test("in the sandbox, both versions agree on a table of several chunks", async () => {
  const lines = Array.from({ length: 2_100 }, (_, n) => {
    const name = n % 7 === 0 ? `"Béla\n${n}"` : `Entry ${n}`;
    return `${name},Shop ${n % 9},${n % 5},${n}.25,0x${crypto.hash("sha1", String(n))}`;
  });
  const table = `name,group,tickets,amount,account\n${lines.join("\r\n")}`;
  const settings = {
    draw: [...SEED, "seats=200"],
    totals: [],
    "reward-root": ["decimals=2", `for=0x${"1".repeat(40)}`],
  };

  for (const [name, args] of Object.entries(settings))
    assert.deepEqual(await getResult(name, table, ...args), await getResult(`${name}@1.1`, table, ...args), name);
});

test("rewardOf finds a proof among more accounts than a function takes arguments", async () => {
  const lines = Array.from({ length: 132_000 }, (_, n) => `0x${(n + 1).toString(16).padStart(40, "0")},${n + 1}`);
  const { root, amount, proof } = await rewardOf(`account,amount\n${lines.join("\n")}\n`, `0x${"0".repeat(39)}7`);

  // As @openzeppelin/merkle-tree 1.0.8 computes it.
  assert.deepEqual(
    [root, amount, proof.length],
    ["0x52ff9b1e613f9a58950fa67b00814613d3703a01177bc56e302fbbb8842367b5", 7n, 17],
  );
});

test("totals has no grand total of different currencies or tokens", async () => {
  const getTotal = async (heading: string, ...groups: readonly string[]): Promise<unknown> =>
    (await getResult("totals", `${heading},amount\n${groups.map((group) => `${group},2\n`).join("")}`)).total;

  assert.equal(await getTotal("group", "EUR", "usd"), undefined);
  assert.equal(await getTotal("group", "USDC", "PEPE"), undefined);
  assert.equal(await getTotal("group", "€", "$"), undefined);
  assert.equal(await getTotal("currency", "Gold", "Silver"), undefined);
  assert.equal(await getTotal("currency", "EUR", "eur"), "4");
  assert.equal(await getTotal("group", "CAD", "Sales"), "4");
  assert.equal(await getTotal("group", "HR", "IT"), "4");
  assert.match(await run("totals", "group,amount\nEUR,1\nUSD,2\n"), /different currencies or tokens/);
});

test("totals adds durations, and refuses what could be read in two ways", async () => {
  const toTable = (amounts: readonly string[]): string =>
    `group,amount\n${amounts.map((one) => `Ada,${one}\n`).join("")}`;
  for (const [total, ...amounts] of [
    ["4:15", "1:30", "", "0", "2:45"],
    ["37:30:15", "1:30:15", "36:00:00"],
    ["4:15", "01:30:00", "02:45:00"],
    ["-0:45", "0:30", "-1:00", "−0:15"],
  ])
    assert.equal((await getResult("totals", toTable(amounts))).total, total);

  assert.match(await run("totals", toTable(["8", "7:30"])), /line 3: "7:30" isn't an amount/);
  assert.match(await run("totals", toTable(["7:30", "8"])), /line 3 has "8", and line 2 has "7:30": .* mix durations/);
  assert.match(await run("totals", toTable(["3:45", "1:02:10"])), /only one of them has seconds/);
  assert.match(await run("totals", toTable(["7:75"])), /"7:75" isn't a duration/);
  assert.match(await run("totals", `${toTable(["1:30", "2:45"])}Total,4:15\n`), /looks like a total/);
  assert.equal((await getResult("totals", "group,amount,at\nAda,2.5,7:30\n")).total, "2.5");
});

test("a draw takes whole tickets with decimals, unless those could group thousands", async () => {
  assert.equal((await getResult("draw", 'name,tickets\nAda,3.0\nBo,"1,00"\n', ...SEED)).tickets, 4);
  for (const tickets of ["3.000", "3.5"])
    assert.match(await run("draw", `name,tickets\nAda,${tickets}\n`, ...SEED), /isn't a whole number/);
});

test("a draw adds up one buyer's lines only if it's told to", async () => {
  const getTickets = async (table: string) => {
    type Draw = { readonly tickets: number; readonly winners: readonly { name: string; tickets: number }[] };
    const { tickets, winners } = await getResult<Draw>("draw", table, ...SEED, "twice=add", "seats=3");
    return { all: tickets, ...Object.fromEntries(winners.map((winner) => [winner.name, winner.tickets])) };
  };
  const purchases = "name,tickets\nAda,10\nBo,1\nCy,4\nADA,2\n";

  assert.match(await run("draw", purchases, ...SEED), /line 5: "ADA" is there twice.*twice=add/);
  assert.deepEqual(await getTickets(purchases), { all: 17, Ada: 12, Bo: 1, Cy: 4 });
  assert.deepEqual(await getTickets("name\nAda\nBo\nAda\nCy\n"), { all: 4, Ada: 2, Bo: 1, Cy: 1 });
  assert.match(await run("draw", "name\nWeiß\nWeiss\n", ...SEED, "twice=add"), /may be the same as/);
});
