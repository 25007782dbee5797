import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { getResult, run } from "./run.ts";

type Draw = { readonly winners: readonly { readonly name: string; readonly number: number; readonly of: number }[] };

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
const seeded = (number: number): readonly string[] => [`seed=${sha256(`${number}`)}`, "from=a test"];

test("without tickets, the result is that of 1.0, with a note that the seed wasn't checked", async () => {
  const tables = [
    "name\nAda\nBela\n\nChidi\nDaria\nEmil",
    '\ufeffsep=;\r\nNo;Name\r\n1;"Lund; Ada"\r\n2; Be\u0301la \r\n;\r\n3;"Chidi ""C"" Obi"\r\n4;"Da\r\nria"\r\n',
  ];
  for (const [index, table] of tables.entries()) {
    const { seedNote, ...result } = await getResult("draw", table, ...seeded(index), "seats=4");
    assert.deepEqual(result, await getResult("draw@1.0", table, ...seeded(index), "seats=4"));
    assert.match(`${seedNote}`, /didn't check where the seed came from/);
  }
});

test("with tickets, the winners are those that the instructions give by hand", async () => {
  const tickets = { Ada: 5, Bela: 0, Chidi: 1, Daria: 2, Emil: 1 };
  const table = `name,tickets\n${Object.entries(tickets).join("\n")}\n`;
  for (let round = 0; round < 12; round += 1) {
    const key = sha256(`${sha256(`${round}`)} ${sha256(table)}`);
    let urn = Object.entries(tickets).flatMap(([name, count]) => Array<string>(count).fill(name));
    const expected = [1, 2, 3, 4].map((place) => {
      const index = Number(BigInt(`0x${sha256(`${key} ${place}`)}`) % BigInt(urn.length));
      const winner = [urn[index], index + 1, urn.length];
      urn = urn.filter((name) => name !== winner[0]);
      return winner;
    });
    const { winners } = await getResult<Draw>("draw", table, ...seeded(round), "seats=4");
    assert.deepEqual(
      winners.map(({ name, number, of }) => [name, number, of]),
      expected,
    );
  }
});

test("rejects missing or non-integer tickets, and more seats than names with tickets", async () => {
  const refused = [
    ["Ada,2\nBela,", /line 3: "tickets" is empty/],
    ["Ada,1.5", /line 2: "1.5" isn't a whole number/],
    ["Ada,-1", /isn't a whole number/],
    ["Ada,0", /Nobody has a ticket/],
    ["Ada,1\nBela,0", /there are 1 names with tickets/],
    [Array.from({ length: 10 }, (_, n) => `N${n},${"9".repeat(15)}`).join("\n"), /too many tickets/],
  ] as const;
  for (const [lines, expectedError] of refused) {
    assert.match(await run("draw", `name,tickets\n${lines}\n`, ...seeded(0), "seats=2"), expectedError);
  }
});
