import assert from "node:assert/strict";
import { it } from "node:test";
import { programs } from "@quorate/programs";
import { writeTable } from "@quorate/tables/internal";
import { type Outcome, preview } from "./preview.ts";
import { type Known, save } from "./save.ts";

const SEED = Number(process.env.SEED ?? 1);
const VARIANTS = Number(process.env.VARIANTS ?? 40);
const MAX_ANSWERS = 12;

const table = (foreign: string, text: string): Known => {
  const [columns = [], ...rows] = text.split(" | ").map((line) => line.split(","));
  return { columns, foreign: foreign.split(","), rows };
};
const account = (digit: number): string => `0x${String(digit).repeat(40)}`;

/** Each program's table, and its settings. */
const tables: Readonly<Record<string, readonly [Known, ...string[]]>> = {
  draw: [
    table("Gäste", "name | Ada Lund | Jörg Müller | Sum Wai Chan | Dev | Chidi Obi"),
    "seats=5",
    `seed=${"7".repeat(64)}`,
    "from=a test",
  ],
  "stv@1.1": [
    table(
      "Choice 1,Choice 2,Choice 3",
      "1,2,3 | Ada Lund,Bela Roth, | Ada Lund,Jörg,Bela Roth | Jörg,Bela Roth,Ada Lund | Ada Lund,, | Jörg,Bela Roth, | Bela Roth,, | Bela Roth,, | Bela Roth,,",
    ),
    "seats=1",
  ],
  "quadratic-funding": [
    table(
      "Vorhaben,Spender,Spende",
      "project,donor,amount | Park,Ada,1250 | Park,Jörg,980 | Well,Ada,2400 | Well,Bela,25",
    ),
    "pool=1000",
  ],
  "retro-funding": [
    table(
      "Who,For,Vote",
      "voter,project,amount | Ada,Library,500.5 | Jörg,Library,1700 | Ada,Museum,300 | Bela,Museum,4000.25",
    ),
    "total=10000",
  ],
  "reward-root": [
    table("Wallet,Tokens", `account,amount | ${account(1)},12.5 | ${account(2)},3000 | ${account(3)},1.125`),
    "decimals=3",
  ],
  "holder-rewards": [
    table(
      "Height,Sender,Receiver,Units",
      `block,from,to,value | 7,${account(0)},${account(1)},4000 | 9,${account(1)},${account(2)},1250 | 12,${account(2)},${account(3)},30`,
    ),
    "total=9000",
  ],
  tender: [
    table(
      "Firma,Preis,Güte",
      "bidder,price,quality | Harbor Works,120000,75 | Total Bau,100000,80.5 | Stone & Söhne,110000,90",
    ),
    "weights=price 60 lowest, quality 40 of 100",
  ],
  settlement: [
    table("Wohnung,Stand", "meter,reading | Flat 1,1040 | Flat 2,880.5 | Flat 1,1150 | Flat 2,925"),
    "total=61.80",
  ],
  "price-index": [
    table(
      "Tag,Ware,Preis,Menge",
      "period,item,price,quantity | 2026-01-02,Bread,3.2,100 | 2026-01-02,Käse,1.1,2000 | 2026-03-04,Bread,3.5,90 | 2026-03-04,Käse,1.05,2200",
    ),
  ],
  totals: [table("Filiale,Umsatz", "group,amount | Müller,1250 | Müller,980 | Weiß,2400 | Lund,-7")],
  compare: [table("Invited,Came", "first,second | Ada,Bela | Bela,Jörg | Daria,Ada | Chidi Obi,")],
  statistics: [table("Gewicht", "value | 1.125 | 2.375 | 4 | 980")],
  chart: [table("Tag,Besucher", "name,amount | 2026-05-04,120 | 2026-05-05,95.5 | 2026-05-13,1430")],
};

function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const next = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((next ^ (next >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** A draw names the hash of its file, and its winners depend on it. Who takes part doesn't. */
function comparable(name: string, { result }: Extract<Outcome, { result: string }>): unknown {
  return name === "draw"
    ? JSON.parse(result)
        .winners.map((winner: { name: string }) => winner.name)
        .sort()
    : result;
}

for (const name of new Set(programs.map(({ name }) => (name === "stv" ? "stv@1.1" : name)))) {
  it(`${name} gives the clean table's result however it was saved, or says which option decides`, async (t) => {
    const [known, ...settings] = tables[name] ?? assert.fail(`Add a table for ${name}.`);
    const clean = await preview(
      name,
      writeTable([known.columns, ...known.rows]),
      settings,
      name === "statistics" ? ["--decimal", "."] : [],
    );
    assert.ok("result" in clean, JSON.stringify(clean));
    const random = createRandom(SEED * 1_000 + name.replace(/@.*/, "").length + name.charCodeAt(2));
    const counts = { right: 0, refused: 0, clear: 0 };
    for (let variant = 0; variant < VARIANTS; variant += 1) {
      const saved = save(known, random);
      const flags: string[] = [];
      // Other headings than the program's take a confirmation, and the result shows whether the guess was right.
      const confirmRoles = async (): Promise<Outcome> => {
        const first = await preview(name, saved.bytes, settings, flags);
        if (!("refusal" in first && first.confirming?.length)) return first;
        return await preview(name, saved.bytes, settings, [...flags, ...first.confirming]);
      };
      let outcome = await confirmRoles();
      const why = (): string =>
        `SEED=${SEED}, variant ${variant} ${flags.join(" ")}\n${saved.how}\n${"result" in outcome ? JSON.stringify(outcome.report) : outcome.refusal}`;
      counts["result" in outcome ? "right" : "refused"] += 1;
      if (saved.isClear) {
        counts.clear += 1;
        assert.ok("result" in outcome, `A table with one reading is refused. ${why()}`);
      }
      while ("refusal" in outcome) {
        const advice = outcome.advice.find(([flag, value]) => saved.isTrue(flag, value));
        assert.ok(advice !== undefined && flags.length < 2 * MAX_ANSWERS, `No advice is right. ${why()}`);
        flags.push(...advice);
        outcome = await confirmRoles();
      }
      assert.deepEqual(comparable(name, outcome), comparable(name, clean), `The result is wrong. ${why()}`);
      const { rows, leftOut, headerLine } = outcome.report ?? assert.fail();
      assert.equal(rows + leftOut.length + Math.sign(headerLine), saved.lines, `A line isn't accounted for. ${why()}`);
    }
    t.diagnostic(
      `SEED=${SEED}: ${counts.right} right at once (${counts.clear} had to be), ${counts.refused} refused and right after following the advice`,
    );
  });
}
