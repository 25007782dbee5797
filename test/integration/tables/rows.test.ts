// Seeded properties of rows: each is accounted for, and none tells whose it is.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, isQuorateError, type Package, utf8 } from "@quorate/core/internal";
import { checkCertificate } from "@quorate/sdk/certificates";
import { type LoadedProgram, type LoadOptions, loadProgram, type TableOptions } from "@quorate/sdk/node";
import { makePackage } from "@quorate/sdk/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import { writeTable } from "@quorate/tables/internal";
import { seededRandom } from "@quorate/testkit";

const SEED = Number(process.env.SEED ?? 84);
const PEOPLE = ["Ada", "Ben", "Chloe", "Dev", "Emi", "Fola", "Gus", "Hana", "Ivo"];
const market = mockJobMarket();

const load = (text: string, table: TableOptions = {}, options: LoadOptions = {}) =>
  loadProgram({ program: "totals", files: { "t.csv": text }, table }, options);

async function certify(pkg: Package, table?: string) {
  const certificate = market.certificate("1\n", { prepared: makePackage(pkg) });
  const accepts = { ...market.accepts, providers: market.providers, table: table === undefined ? table : utf8(table) };
  return await checkCertificate(certificate, { client: market.client, accepts });
}

test(`each row is counted, or left out for its reason, and none is misjudged (seed ${SEED})`, async (t) => {
  const { pick, integer } = seededRandom(SEED);
  const counts = { right: 0, refused: 0 };

  for (let round = 0; round < 200; round += 1) {
    const hasEmail = pick([true, false]);
    const rows: { cells: string[]; amount: number; isData: boolean }[] = [];
    let sum = 0;
    const add = (name: string, amount: number, isData: boolean, email = ""): void => {
      rows.push({ cells: [name, ...(hasEmail ? [email] : []), `${amount}`], amount, isData });
      if (isData) sum += amount;
    };

    // Among ordinary rows stand some that look like totals, by their label, their amount or both.
    const people = PEOPLE.slice(0, integer(3, 7));
    for (const [n, name] of people.entries()) {
      add(name, integer(11, 400), true, `${name}@example.org`);
      if (n === people.length - 1) break;

      const kind = n === 0 ? 0 : integer(0, 7);
      if (kind === 1 || kind === 2)
        add(pick(["***", "*", `${name} Total`, "Total", "Summe Bau"]), pick([sum, 9001]), true);
      if (kind === 3) add(pick(["Subtotal", "*"]), sum, false);
    }
    if (pick([true, false])) add(pick(["Total", "Grand total", ""]), sum, false);

    const text = writeTable([["group", ...(hasEmail ? ["Email"] : []), "amount"], ...rows.map(({ cells }) => cells)]);
    const listMisjudged = ({ tables: [report] = [], files }: LoadedProgram): readonly number[] => {
      const dropped = report?.leftOut.map(({ line }) => line) ?? [];
      const counted = rows.filter((_, n) => !dropped.includes(n + 2)).map(({ amount }) => `${amount}`);
      assert.deepEqual(fromUtf8(files.get("t.csv") as Uint8Array).match(/\d+$/gm), counted, text);
      assert.equal((report?.rows ?? 0) + dropped.length, rows.length, text);
      return rows.flatMap(({ isData }, n) => (isData === dropped.includes(n + 2) ? n + 2 : []));
    };

    const data = rows.filter(({ isData }) => isData).length;
    const answered = await load(
      text,
      {},
      {
        ask: async (_, { line = 0 }) => (rows[line - 2]?.isData ? "keep" : "skip"),
        async confirmMapping(_, { view, proposal }) {
          assert.deepEqual([view(proposal).rows, view(proposal).counted], [rows.length, data], text);
          return proposal;
        },
      },
    );
    assert.deepEqual(listMisjudged(answered), [], text);

    if (round % 20 === 0) {
      const { ruleFacts = [] } = await certify(answered, text);
      const account = `${rows.length} in the file: ${data} counted + ${rows.length - data} left out`;
      assert.ok(
        ruleFacts.some((fact) => fact.text.startsWith(account)),
        text,
      );
    }

    const scripted = await load(text).catch((error) => assert.ok(isQuorateError(error, "USAGE_FILE"), error));
    if (scripted !== undefined) assert.deepEqual(listMisjudged(scripted), [], text);
    counts[scripted === undefined ? "refused" : "right"] += 1;
  }

  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.right > 0 && counts.refused > 0);
});

test(`nothing from a column that identifies people is in a job or its certificate (seed ${SEED})`, async () => {
  const { pick, integer } = seededRandom(SEED);
  const MARK = /zqx|99887766/i;
  const shapes = [
    (n: number) => `zqx${n}@example.org`,
    (n: number) => `${PEOPLE[n]} Zqx`,
    (n: number) => `99887766${n}`,
    (n: number) => `Zqx${PEOPLE[n]}`,
  ];

  for (let round = 0; round < 40; round += 1) {
    const shape = pick(shapes);
    const people = Array.from({ length: integer(3, 8) }, (_, n) => shape(n));
    const heading = pick(["Voter", "Email", "Wer", "Q7"]);
    const cells = pick([true, false]) ? [...people, ...people, ...people] : people;
    const write = (column: readonly string[]): string =>
      writeTable([["group", "amount", heading], ...column.map((cell, n) => [`G${n % 2}`, `${700 + n}`, cell])]);

    const text = write(cells);
    const one = pick(people);
    const keep = pick([[one], people.filter((person) => person !== one), people]);
    const mapping = { version: 1, columns: { group: "group", amount: "amount" }, ignore: [] } as const;
    const pkg = await pick([
      () => load(text, {}, { confirmMapping: async (_, { proposal }) => proposal }),
      () => load(text, { where: { [heading]: keep } }),
      () =>
        load(text, {
          mapping: { ...mapping, where: { [heading.toUpperCase()]: { keep, skip: people, public: false } } },
        }),
      () => load(text, { mapping: { ...mapping, ignore: [heading] } }),
      () => load(text, {}, { confirmMapping: async (_, { exclude, proposal }) => exclude(proposal, heading, [one]) }),
    ])();

    const shown = await certify(pkg);
    for (const { manifest, files } of [pkg, shown.package as Package]) {
      assert.doesNotMatch(JSON.stringify(manifest) + [...files.values()].map(fromUtf8), MARK, text);
      assert.doesNotMatch(JSON.stringify(manifest), /skipHashes/, text);
    }
    assert.doesNotMatch(JSON.stringify([shown.sentence, shown.facts, shown.ruleFacts]), MARK, text);

    const compared = await certify(pkg, text);
    const hasCaveat = compared.caveats.some(({ reason }) => reason === "tableRows");
    assert.deepEqual([compared.verdict, hasCaveat], ["accepted", pkg.tables?.[0]?.rows !== cells.length], text);
  }
});
