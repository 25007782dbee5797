// Compares each tree of reward-root with one that is built here, from viem's hashes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8 } from "@quorate/core/internal";
import { findProgram, rewardOf, summarizeResult } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import { loadProgram } from "@quorate/sdk/node";
import { type Address, concat, encodePacked, getAddress, type Hex, keccak256, numberToHex, toHex } from "viem";
import { getResult, run, runProgram } from "./run.ts";

type Row = readonly [account: Address, amount: bigint];
type Claim = { readonly index?: number; readonly amount: string; readonly proof: readonly Hex[] };
type Proofs = { root: Hex; tree: string; leaf: string; total: string; claims: Record<string, Claim> };

const PROGRAM = "reward-root@1.3";
const NEW_TREES = ["merkletreejs", "merkletreejs-sorted", "uniswap"];

function makeRows(length: number): readonly Row[] {
  return Array.from({ length }, (_, n) => {
    const hash = keccak256(toHex(n));
    return [`0x${hash.slice(26)}`, BigInt(hash.slice(0, 20))];
  });
}

const toTable = (rows: readonly Row[]): string => `account,amount\n${rows.join("\n")}\n`;
const hashPair = (one: Hex, other: Hex): Hex => keccak256(concat([one, other].sort()));

function computeRoot(nodes: readonly Hex[]): Hex {
  if (nodes.length === 1) return nodes[0] as Hex;
  const half = 2 ** Math.floor(Math.log2(nodes.length - 1));
  return hashPair(computeRoot(nodes.slice(0, half)), computeRoot(nodes.slice(half)));
}

function buildTree(tree: string, rows: readonly Row[]) {
  const sorted = rows.map(([account]) => getAddress(account)).sort();
  const entries = rows.map(([account, amount]) => {
    const index = tree === "uniswap" ? sorted.indexOf(getAddress(account)) : undefined;
    const prefix = index === undefined ? "0x" : numberToHex(index, { size: 32 });
    const leaf = keccak256(encodePacked(["bytes", "address", "uint256"], [prefix, account, amount]));
    return { account, amount, index, leaf };
  });

  const leaves = entries.map(({ leaf }) => leaf);
  return { entries, root: computeRoot(tree === "merkletreejs" ? leaves : leaves.sort()) };
}

for (const tree of NEW_TREES) {
  test(`tree=${tree} gives the expected root, and proofs that lead to it`, async () => {
    for (const rows of [1, 2, 5, 43].map(makeRows)) {
      const { entries, root } = buildTree(tree, rows);
      const total = rows.reduce((sum, [, amount]) => sum + amount, 0n);
      const result = await runProgram(PROGRAM, toTable(rows), `tree=${tree}`);
      assert.equal(result.kind === "ok" && toHex(result.output), encodePacked(["bytes32", "uint256"], [root, total]));

      const file = await getResult<Proofs>(PROGRAM, toTable(rows), `tree=${tree}`, "for=all");
      assert.deepEqual([file.root, file.total, Object.keys(file.claims).length], [root, `${total}`, rows.length]);
      for (const { account, amount, index, leaf } of entries) {
        const claim = file.claims[account] ?? assert.fail(account);
        assert.deepEqual([claim.index, claim.amount, claim.proof.reduce(hashPair, leaf)], [index, `${amount}`, root]);
      }

      const { account, amount } = entries.at(-1) ?? assert.fail();
      const reward = await rewardOf(toTable(rows), account, [`tree=${tree}`, "for=all"]);
      assert.deepEqual(reward, { ...file.claims[account], account, amount, root });
    }
  });
}

test("the list of these tests has another order by checksum than by address", () => {
  const accounts = makeRows(43).map(([account]) => account);
  assert.notDeepEqual(
    accounts.map((one) => getAddress(one)).sort(),
    accounts.toSorted().map((one) => getAddress(one)),
  );
});

test("the older trees have the roots and proofs of 1.2, also in the file of all proofs", async () => {
  const rows = makeRows(5);
  for (const tree of ["tree=standard", "tree=packed"]) {
    assert.equal(await run(PROGRAM, toTable(rows), tree), await run("reward-root@1.2", toTable(rows), tree));

    const { root, claims } = await getResult<Proofs>(PROGRAM, toTable(rows), tree, "for=all");
    for (const [account] of rows) {
      const before = await getResult("reward-root@1.2", toTable(rows), tree, `for=${account}`);
      assert.deepEqual({ account, ...claims[account], root }, before);
    }
  }
});

test("only settings that 1.2 refuses choose 1.3", () => {
  const choose = (settings: Record<string, string>) => findProgram("reward-root", settings)?.version;
  for (const settings of [{}, { tree: "" }, { tree: "standard" }, { tree: " Packed" }, { for: `0x${"1".repeat(40)}` }])
    assert.equal(choose(settings), "1.2");
  for (const settings of [...NEW_TREES.map((tree) => ({ tree })), { for: " All" }, { tree: "uniswp" }])
    assert.equal(choose(settings), "1.3");
  assert.equal(findProgram("reward-root@1.2", { tree: "uniswap" })?.version, "1.2");
});

test("the loader keeps the order of rows that it has to copy", async () => {
  const rows = makeRows(9);
  const lines = rows.map(([account, amount], n) => `Member ${9 - n};${amount};${account}`);
  const pkg = await loadProgram({
    program: "reward-root",
    files: { "list.csv": `Name;Tokens;Wallet\n${lines.join("\n")}\n` },
    settings: { tree: "merkletreejs", for: "all" },
    table: { columns: { account: "Wallet", amount: "Tokens" } },
  });

  const result = await runPackage(pkg);
  assert.equal(result.kind === "ok" && JSON.parse(fromUtf8(result.output)).root, buildTree("merkletreejs", rows).root);
});

test("an amount of 0 keeps its leaf, and repeated rows are added in the place of the first", async () => {
  const [[a], [b], [c]] = makeRows(3) as [Row, Row, Row];
  const table = `account,amount\n${a},1\n${b},0\n${c},3\n${a},4\n`;
  assert.match(await run(PROGRAM, table, "tree=merkletreejs"), /line 5: .* is there twice/);

  const { root } = await getResult<Proofs>(PROGRAM, table, "tree=merkletreejs", "twice=add", "for=all");
  const amounts = [5n, 0n, 3n];
  const added = [a, b, c].map((account, n): Row => [account, amounts[n] as bigint]);
  assert.equal(root, buildTree("merkletreejs", added).root);
});

test("refuses what a tree's contract wouldn't pay as meant", async () => {
  const [[a], [b]] = makeRows(2) as [Row, Row];
  for (const tree of NEW_TREES) {
    const paying = `account,amount,beneficiary\n${a},7,${b}\n`;
    assert.match(
      await run(PROGRAM, paying, `tree=${tree}`),
      /line 2: the .* tree pays the account, not its beneficiary/,
    );
  }

  const mistyped = "0x5C38Da6a701c568545dCfcB03FcB875f56beddC4";
  assert.match(await run(PROGRAM, toTable([[mistyped, 1n]]), "tree=uniswap"), /wrong letter or digit/);
  assert.match(await run(PROGRAM, toTable([[a, 0n]]), "tree=uniswap"), /line 2: Uniswap's tree takes no amount of 0/);

  const lists = { "april.csv": toTable([[a, 2n]]), "may.csv": toTable([[a, 1n]]) };
  assert.match(await run(PROGRAM, lists, "tree=uniswap", "previous=april.csv"), /paid twice/);
  assert.match(await run(PROGRAM, lists, "tree=merkletreejs", "previous=april.csv"), /has less than in april/);
});

test("rewardOf gives no index for a stranger, and takes only an address", async () => {
  const table = toTable(makeRows(2));
  const { index, amount, proof } = await rewardOf(table, `0x${"1".repeat(40)}`, ["tree=uniswap"]);
  assert.deepEqual([index, amount, proof], [undefined, 0n, []]);
  await assert.rejects(rewardOf(table, "all"), /isn't an address/);
});

test("a summary states the program's own leaf, and none unless it knows the settings", async () => {
  const rows = makeRows(2);
  const summarize = async (name: string, ...args: string[]) => {
    const result = await runProgram(name, toTable(rows), ...args);
    assert.ok(result.kind === "ok");
    const { sha256 } = findProgram(name) ?? assert.fail();
    assert.equal(summarizeResult(sha256, result.output)?.leaf, undefined);
    return summarizeResult(sha256, result.output, { args })?.headline ?? "";
  };

  for (const tree of ["standard", "packed", ...NEW_TREES]) {
    const { leaf } = await getResult<Proofs>(PROGRAM, toTable(rows), `tree=${tree}`, "for=all");
    assert.ok((await summarize(PROGRAM, `tree= ${tree.toUpperCase()}`)).endsWith(` Each leaf is ${leaf}.`));
  }
  assert.match(await summarize("reward-root@1.0"), /abi\.encode\(account, amount\)/);
  assert.match(await summarize(PROGRAM, "for=all"), /^Proofs for 2 accounts under .* Each leaf is/);
  assert.match(await summarize(PROGRAM, "tree=uniswap", `for=${rows[0]?.[0]}`), /Its index is [01]\. Each leaf is/);
});
