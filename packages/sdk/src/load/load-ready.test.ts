import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8 } from "@quorate/core/internal";
import { programs } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import { encodePacked, keccak256 } from "viem";
import { loadProgram } from "./load-program.ts";

test("every program with a packed tree warns of the leaf that it hashes", async () => {
  const account = `0x${"12".repeat(20)}` as const;
  const files = { "list.csv": `account,amount\n${account},7\n` };
  const leaf = keccak256(encodePacked(["address", "address", "uint256"], [account, account, 7n]));
  const withTree = programs.filter(({ options }) => options.some(({ name }) => name === "tree"));
  assert.ok(withTree.length >= 3);

  for (const { name, version } of withTree) {
    const load = (tree: string) =>
      loadProgram({ program: `${name}@${version}`, files, settings: { tree, for: account } });
    const pkg = await load("packed");
    const result = await runPackage(pkg);

    assert.equal(result.kind === "ok" && JSON.parse(fromUtf8(result.output)).root, leaf);
    assert.match(String(pkg.notes), /encodePacked\(account, beneficiary, amount\).*twice.*tree=merkletreejs/);
    assert.deepEqual((await load(" Packed")).notes, pkg.notes);
    assert.doesNotMatch(String((await load("standard")).notes), /leaf/);
  }
});
