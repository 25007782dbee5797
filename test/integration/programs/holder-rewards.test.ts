import assert from "node:assert/strict";
import { test } from "node:test";
import { getHolderReward } from "@quorate/programs";
import { run, runProgram } from "./run.ts";

const getAccount = (index: number): string => `0x${index.toString(16).padStart(40, "0")}`;
type Transfer = readonly [block: number, from: number, to: number, value: number];
const toTable = (transfers: readonly Transfer[]): string =>
  `block,from,to,value\n${transfers.map(([block, from, to, value]) => `${block},${getAccount(from)},${getAccount(to)},${value}\n`).join("")}`;

// After block 5, accounts 1 and 2 hold 60 and 40. In the end, 1 holds nothing, 2 holds 10, and 3 holds 60.
const history = toTable([
  [1, 0, 1, 100],
  [5, 1, 2, 40],
  [6, 2, 2, 40],
  [7, 1, 3, 60],
  [9, 2, 0, 30],
]);

async function getOutput(...given: Parameters<typeof runProgram>): Promise<Uint8Array> {
  const result = await runProgram(...given);
  assert.equal(result.kind, "ok", JSON.stringify(result));
  return result.output;
}

test("gives the root that reward-root gives for the shares, rounded down", async () => {
  const cases: readonly (readonly [settings: readonly string[], shares: readonly number[]])[] = [
    [["total=100"], [0, 14, 85]],
    [
      ["total=1", "decimals=3"],
      [0, 142, 857],
    ],
    [
      ["total=100", `exclude=${getAccount(3)}`],
      [0, 100, 0],
    ],
    [
      ["total=70", "earlier=1:5,5:10"],
      [11, 14, 60],
    ],
  ];
  for (const [settings, shares] of cases) {
    const rows = shares.flatMap((amount, index) => (amount === 0 ? [] : `${getAccount(index + 1)},${amount}\n`));
    const expected = await getOutput("reward-root", `account,amount\n${rows.join("")}`);
    assert.deepEqual(await getOutput("holder-rewards", history, ...settings), expected, `${settings}`);
    for (const [index, share] of shares.entries())
      assert.equal((await getHolderReward(history, getAccount(index + 1), settings)).amount, BigInt(share));
  }
});

test("stops rather than pay by an incomplete history or a mistyped setting", async () => {
  const refused: readonly (readonly [table: string, settings: string, expectedError: RegExp])[] = [
    [toTable([[5, 1, 2, 40]]), "total=9", /line 2: 0x0+1 sends more than it has received/],
    [
      toTable([
        [5, 0, 1, 1],
        [4, 0, 1, 1],
      ]),
      "total=9",
      /line 3: block 4 comes after block 5/,
    ],
    [history, `total=9 exclude=${getAccount(4)}`, /has never held the token/],
    [history, "total=9 earlier=0:5", /earlier, block 0: nobody holds/],
    [history, "total=9 earlier=5:1,5:1", /each block once/],
    [history, "total=1.250", /isn't a whole number/],
    [history, "total=1", /rounds down to nothing/],
  ];
  for (const [table, settings, expectedError] of refused)
    assert.match(await run("holder-rewards", table, ...settings.split(" ")), expectedError);
});

test("ten thousand transfers among a thousand holders fit the default limits", async () => {
  const table = toTable(Array.from({ length: 10_000 }, (_, index) => [index, 0, 1 + (index % 1_000), 7]));
  const output = await getOutput("holder-rewards", table, "total=5000");
  assert.equal(Buffer.from(output).readUInt32BE(60), 5_000);
});
