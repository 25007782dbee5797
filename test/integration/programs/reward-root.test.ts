// Compares reward roots with published ones and with OpenZeppelin's tools.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import { rewardOf } from "@quorate/programs";
import { getAddress, keccak256, toHex } from "viem";
import { run } from "./run.ts";

const ANNA = "0x5B38Da6a701c568545dCfcB03FcB875f56beddC4";
const computeRoot = async (table: Parameters<typeof run>[1], ...settings: readonly string[]): Promise<string> => {
  const text = await run("reward-root", table, `for=${ANNA}`, ...settings);
  assert.ok(text.startsWith("{"), text);
  return (JSON.parse(text) as { root: string }).root;
};

test("three months of a published distribution have their published roots", async () => {
  // distributions/*/MerkleInputTotalRewards.json and MerkleDist.json of
  // github.com/threshold-network/merkle-distribution, ISC license.
  const file = readFileSync(new URL("./fixtures/threshold-rewards.csv.br", import.meta.url));
  const months = brotliDecompressSync(file).toString().split("\n\n");
  const published = [
    "0x022f004a00a0beb72ced4d3f305067177ec9686c1ac7af56749952213974ed62", // 2023-09-01
    "0x9ba2e5607e943fa56050571c96540556f3502c7a8e7a9f532c0f591b21c9ae1a", // 2024-04-01
    "0xb507ee578ed74eec70b511a841445ee19305f77bc2114ac878ced88c947fc616", // 2025-09-01
  ];
  assert.deepEqual(await Promise.all(months.map((month) => computeRoot(month, "tree=packed"))), published);
});

/** Rows, and the root and the first one's proof as @openzeppelin/merkle-tree 1.0.8 makes them. */
const rows = [
  `${ANNA},7`,
  "0x1111111111111111111111111111111111111111,5000000000000000000",
  "0x2222222222222222222222222222222222222222,2500000000000000000",
  "0x4B20993Bc481177ec7E8f571ceCaE8A9e22C02db,123456789",
  "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf,1",
];
const root = "0xea8a071a6dac87f8aecb7be830fee248b4ece7a7b65c5ba6f0faf110df42915c";
const proof = [
  "0xb92c48e9d7abe27fd8dfd6b5dfdbfb1c9a463f80c712b66f3a5180a090cccafc",
  "0xfa9816ae504211ddb80ebc6fffbdd1efc24fe468bda93ec3b6d8334bfb3e4be1",
  "0xbb4afe4174d2ff2f9ead89d34755912ff9f391c1b17271fc06aba90ea019f6e1",
];
const makeTable = (lines: readonly string[]): string => `account,amount\n${lines.join("\n")}\n`;

test("root and proof match OpenZeppelin's StandardMerkleTree in any row order", async () => {
  const found = { account: ANNA.toLowerCase(), amount: 7n, proof, root };
  for (const lines of [rows, [...rows].reverse()]) assert.deepEqual(await rewardOf(makeTable(lines), ANNA), found);
  const nobody = await rewardOf(makeTable(rows), `0x${"0".repeat(40)}`);
  assert.deepEqual([nobody.amount, nobody.proof], [0n, []]);
  const single = await rewardOf(makeTable(rows.slice(0, 1)), ANNA);
  assert.deepEqual([single.proof, single.amount], [[], 7n]);
});

test("a thousand accounts fit into the default limits", async () => {
  const lines = Array.from({ length: 1_000 }, (_, index) => {
    const hash = keccak256(toHex(index));
    return `${getAddress(`0x${hash.slice(26)}`)},${BigInt(hash.slice(0, 20))}`;
  });
  assert.equal(
    await computeRoot(makeTable(lines)),
    "0x609db0d66ecd0b146c3ab2f67bb92b41a325a9890dc76dd93d458253bb551c19",
  );
});

test("amounts in whole tokens, and accounts with several lines, count if the settings say so", async () => {
  const table = makeTable([
    ...rows.slice(1),
    `${ANNA},0.000000000000000003`,
    `${ANNA.toLowerCase()},0.000000000000000004`,
  ]);
  const lines = table.replace(",5000000000000000000", ",5").replace(",2500000000000000000", ",2.5");
  const whole = lines.replace(",123456789", ",0.000000000123456789").replace(",1\n", ",0.000000000000000001\n");
  assert.equal(await computeRoot(whole, "decimals=18", "twice=add"), root);
  assert.match(await run("reward-root", whole, "decimals=18"), /line 7: 0x5b38.* is there twice, first in .*line 6/);
});

test("a list that would pay somebody else, or another amount, is refused", async () => {
  const refused: readonly (readonly [row: string, expectedError: RegExp])[] = [
    [`${ANNA.replace("5B", "5C")},7`, /line 2: 0x5C38.* has a wrong letter or digit/],
    [`0x${"0".repeat(40)},7`, /line 2: nobody owns the zero address/],
    ["0x5B38,7", /line 2: "0x5B38" isn't an address/],
    [`${ANNA},1.5`, /line 2: "1.5" has decimals.*round this one.*multiplies every amount/],
    [`${ANNA},-1`, /line 2: "-1" isn't an amount/],
    [`${ANNA},1e18`, /line 2: "1e18" isn't an amount/],
    [`${ANNA},${2n ** 256n}`, /The sum of all amounts is too large/],
  ];
  for (const [row, expectedError] of refused) assert.match(await run("reward-root", makeTable([row])), expectedError);
  await assert.rejects(rewardOf(makeTable(["0x5B38,7"]), ANNA), /the list, line 2: "0x5B38" isn't an address/);
  assert.match(await run("reward-root", makeTable(rows), "tree=other"), /tree: write standard or packed/);
});

test("the result for a contract is that of 1.0", async () => {
  for (const tree of ["tree=standard", "tree=packed"]) {
    assert.equal(await run("reward-root", makeTable(rows), tree), await run("reward-root@1.0", makeTable(rows), tree));
  }
});

test("refuses a beneficiary who wouldn't be paid, is nobody or has a wrong checksum", async () => {
  const other = `0x${"1".repeat(40)}`;
  const paying = (beneficiary: string): string => `account,amount,beneficiary\n${other},7,${beneficiary}\n`;
  assert.match(await run("reward-root", paying(ANNA)), /line 2: the standard tree pays the account.*tree=packed/);
  assert.notEqual(await computeRoot(paying(ANNA), "tree=packed"), await computeRoot(paying(""), "tree=packed"));
  assert.equal(await computeRoot(paying(other)), await computeRoot(paying("")));
  assert.match(await run("reward-root", paying(`0x${"0".repeat(40)}`), "tree=packed"), /zero address/);
  assert.match(await run("reward-root", paying(ANNA.replace("5B", "5C")), "tree=packed"), /wrong letter or digit/);
});

test("reads decimal commas and addresses with invisible characters, and asks about 1.250", async () => {
  const clean = await computeRoot(makeTable([`${ANNA},12.5`]), "decimals=18");
  assert.equal(await computeRoot(`account;amount\n\u200e${ANNA};12,5\n`, "decimals=18"), clean);
  assert.match(await run("reward-root", `account;amount\n${ANNA};1.250\n`, "decimals=18"), /can mean 1.25 or 1250/);
  assert.match(await run("reward-root", makeTable([`${ANNA},1.25`]), "decimals=1"), /Round it to 1/);
  assert.match(await run("reward-root", makeTable([`${ANNA},1`, `${ANNA.toLowerCase()}\u200b,1`])), /is there twice/);
});

test("compares with the previous list, and refuses amounts that fell or vanished until told", async () => {
  const lists = (...before: readonly string[]) => ({ "april.csv": makeTable(before), "may.csv": makeTable(rows) });
  assert.equal(await computeRoot(lists(`${ANNA.toLowerCase()},7`), "previous=april.csv"), root);
  const lower = lists(`${ANNA},8`, `0x${"3".repeat(40)},1`);
  assert.match(
    await run("reward-root", lower, "previous=april.csv"),
    /^may.csv, line 2: .* has less than in april.csv, line 2.\napril.csv, line 3: 0x3+ is missing.*\n.*lower=allow/,
  );
  assert.equal(await computeRoot(lower, "previous=april.csv", "lower=allow"), root);
  assert.match(await run("reward-root", lower), /name the older one: previous=FILE/);
  assert.match(await run("reward-root", makeTable(rows), "previous=april.csv"), /give both files/);
  assert.equal((await rewardOf(makeTable(rows), ANNA, ["previous=april.csv", "lower=allow"])).root, root);
});

test("rewardOf still finds proofs in a list that only 1.0 takes", async () => {
  const table = makeTable([...rows, `0x${"0".repeat(40)},5`]);
  const { root: published } = JSON.parse(await run("reward-root@1.0", table, `for=${ANNA}`));
  const reward = await rewardOf(table, ANNA);
  assert.deepEqual([reward.root, reward.amount], [published, 7n]);
});
