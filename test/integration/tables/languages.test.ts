// Tables in made-up languages. No word list can help, so a script gets the plain table's result, or an error.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, isQuorateError } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { loadProgram } from "@quorate/sdk/node";
import { type TableMapping, writeTable } from "@quorate/tables/internal";
import { seededRandom } from "@quorate/testkit";

const SEED = Number(process.env.SEED ?? 114);
const RUNS = Number(process.env.RUNS ?? 40);
const { pick, integer } = seededRandom(SEED);

const ALPHABETS = ["bdfgklmprstvzaeiou", "бвгджзклмнаеиоу", "βγδζθκλμαεηιο", "カキクケコサシスセソ"];
const CANDIDATES = ["Ada Lind", "Bo Marsh", "Cy Okoro"];
const PEOPLE = ["Ada Lind", "Bo Marsh", "Cy Okoro", "Dev Rao", "Emi Sato", "Fay Wong", "Gus Berg", "Hal Ito"];
const COUNT = { program: "stv", settings: { candidates: CANDIDATES.join("; "), seats: "1" } };

/** Translates a word, or leaves it. */
type Say = (word: string) => string;
type Table = {
  readonly program: string;
  readonly settings?: Record<string, string>;
  readonly rows: readonly (readonly string[])[];
  /** Which columns count, as an organizer would confirm it. */
  readonly roles: Partial<TableMapping>;
  /** What their words mean. */
  readonly words?: Partial<TableMapping>;
};

const rotate = <T>(items: readonly T[], by: number): T[] => items.map((_, n) => items[(n + by) % items.length] as T);
const times = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));
const ranks = (say: Say) => ["First choice", "Second choice", "Third choice"].map(say);
const byRank = (say: Say) => Object.fromEntries(ranks(say).map((name, n) => [n + 1, name]));

/** Each makes the same table for the same numbers, in any language. */
const TABLES: Record<string, (say: Say, numbers: readonly number[]) => Table> = {
  "a plain list with a note": (say, numbers) => ({
    program: "totals",
    rows: [
      ["group", "amount", "note"].map(say),
      ...numbers.map((n, at) => [PEOPLE[n % 3] as string, `${2 ** at}01`, `${say("paid")} ${say("on")} ${PEOPLE[at]}`]),
    ],
    roles: { columns: { group: say("group"), amount: say("amount") }, ignore: [say("note")] },
  }),
  "refunded gifts": (say, numbers) => ({
    program: "quadratic-funding",
    settings: { pool: "1000" },
    rows: [
      ["project", "donor", "amount", "Status"].map(say),
      ...numbers.map((n, at) => [
        `P${n % 2}x`,
        PEOPLE[at] as string,
        `${2 ** at}01`,
        say(at === 1 ? "Refunded" : "Paid"),
      ]),
    ],
    roles: {
      columns: { project: say("project"), donor: say("donor"), amount: say("amount") },
      where: { [say("Status")]: { keep: [say("Paid")], public: true } },
    },
  }),
  "hours beside a rate": (say, numbers) => ({
    program: "totals",
    rows: [
      ["group", "amount", "Rate"].map(say),
      ...numbers.map((n, at) => [PEOPLE[n % 3] as string, `${2 ** at}01`, `${20 + n}`]),
    ],
    roles: { columns: { group: say("group"), amount: say("amount") }, ignore: [say("Rate")] },
  }),
  tickets: (say, numbers) => ({
    program: "draw",
    settings: { seed: "7".repeat(64), from: "a test" },
    rows: [["name", "tickets"].map(say), ...numbers.map((n, at) => [PEOPLE[at] as string, `${2 ** at}${n}`])],
    roles: { columns: { name: say("name"), tickets: say("tickets") } },
  }),
  "overvotes and skipped ranks": (say, numbers) => ({
    ...COUNT,
    rows: [
      ranks(say),
      ...numbers.map((n) => rotate(CANDIDATES, n)),
      ...times(2, () => [say("overvote"), "Bo Marsh", ""]),
      ...times(2, () => [say("undervote"), say("undervote"), "Cy Okoro"]),
    ],
    roles: { columns: byRank(say) },
    words: { spellings: { overvote: [say("overvote")], undervote: [say("undervote")] } },
  }),
  "a candidate with a title on some ballots": (say, numbers) => ({
    ...COUNT,
    rows: [ranks(say), ...numbers.map((n) => rotate(CANDIDATES, n)), [`Ada Lind (${say("incumbent")})`, "", ""]],
    roles: { columns: byRank(say) },
    words: { spellings: { "Ada Lind": [`Ada Lind (${say("incumbent")})`] } },
  }),
  "a weighted grid that counts the other way": (say, numbers) => {
    const columns = CANDIDATES.map((name) => `${say("Rank them")} (3 = ${say("best")}) [${name}]`);
    return {
      ...COUNT,
      rows: [[say("Count"), ...columns], ...numbers.map((n) => [`${n + 2}`, ...rotate(["1", "2", "3"], n)])],
      roles: { columns: { ballots: say("Count") }, ranking: { layout: "reversed", columns } },
    };
  },
  "a grid with worded ranks": (say, numbers) => ({
    ...COUNT,
    rows: [CANDIDATES, ...numbers.flatMap((n) => times(2, () => rotate(ranks(say), n)))],
    roles: { ranking: { layout: "ranks", columns: CANDIDATES } },
    words: { spellings: Object.fromEntries(ranks(say).map((word, n) => [n + 1, [word]])) },
  }),
  "a voter who votes three times": (say, numbers) => ({
    ...COUNT,
    rows: [
      [say("Timestamp"), say("Email"), ...ranks(say)],
      ...numbers.map((n, at) => [
        `2026-11-13 0${at}:00:00`,
        `${say("user")}${Math.max(at, 2)}`,
        ...rotate(CANDIDATES, n),
      ]),
    ],
    roles: { columns: byRank(say), unique: say("Email"), time: say("Timestamp") },
    words: { confirmed: [`${say("user")}2`] },
  }),
  "a form without sign-in": (say, numbers) => ({
    ...COUNT,
    rows: [[say("Email"), ...ranks(say)], ...numbers.map((n) => [say("anonymous"), ...rotate(CANDIDATES, n)])],
    roles: { columns: byRank(say), unique: say("Email") },
    words: { exemptIds: [say("anonymous")] },
  }),
  "an organizer's previews": (say, numbers) => ({
    ...COUNT,
    rows: [
      [say("Status"), ...ranks(say)],
      ...numbers.map((n, at) => [say(at === 0 ? "Survey Preview" : "IP Address"), ...rotate(CANDIDATES, n)]),
    ],
    roles: { columns: byRank(say), where: { [say("Status")]: { keep: [say("IP Address")], public: true } } },
  }),
};

function inventLanguage(): Say {
  const letters = [...pick(ALPHABETS)];
  const invent = (): string => times(integer(5, 9), () => pick(letters)).join("");
  const words = new Map<string, string>();
  return (text) => words.getOrInsertComputed(text, () => (integer(0, 2) === 0 ? text : text.replace(/\S+/g, invent)));
}

const results = new Map<string, Promise<string>>();

/** Undefined if the table is refused. */
async function run({ program, settings, rows }: Table, given?: Partial<TableMapping>): Promise<string | undefined> {
  const mapping = given && ({ version: 1, columns: {}, ignore: [], ...given } as const);
  const pkg = await loadProgram({ program, settings, files: { "t.csv": writeTable(rows) }, table: { mapping } }).catch(
    (error) => assert.ok(isQuorateError(error), error),
  );
  if (pkg === undefined) return undefined;

  return await results.getOrInsertComputed(fromUtf8(pkg.files.get("t.csv") as Uint8Array), async () => {
    const result = await runPackage(pkg);
    return result.kind === "ok" ? fromUtf8(result.output) : assert.fail(JSON.stringify(result));
  });
}

for (const [name, make] of Object.entries(TABLES)) {
  test(`${name}: no language gives another result, and a mapping gives the same (seed ${SEED})`, async (t) => {
    const samples = times(3, () => times(integer(5, 8), () => integer(0, 8)));
    let unasked = 0;

    for (let round = 0; round < RUNS; round += 1) {
      const numbers = pick(samples);
      const plain = make((word) => word, numbers);
      const right = (await run(plain, { ...plain.roles, ...plain.words })) ?? assert.fail(writeTable(plain.rows));

      const table = make(inventLanguage(), numbers);
      const text = writeTable(table.rows);
      const confirmed = { ...table.roles, ...table.words, header: 1 };
      assert.equal(await run(table, confirmed), right, text);

      for (const outcome of [await run(table), await run(table, table.roles)])
        assert.equal(outcome ?? right, right, text);
      unasked += Number((await run(table)) !== undefined);
    }
    t.diagnostic(`${unasked} of ${RUNS} ran without a mapping`);
  });
}
