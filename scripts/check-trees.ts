// Checks that the branch tree beside each Solidity test lists exactly the tests that exist.
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkMain, compareNames } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

/** Compares the names of tests in a tree with those in the source. */
export const compareTree = (page: string, tree: string, source: string): readonly string[] =>
  compareNames(
    page,
    tree.match(/\btest(?:Fuzz)?_\w+/g) ?? [],
    source.match(/(?<=\bfunction\s+)test\w*(?=\s*\()/g) ?? [],
  );

function checkTrees(): readonly string[] {
  const read = (file: string): string => (existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "");
  // Attacks and invariants have their own checks, see check-attacks.ts and check-claims.ts.
  const files = globSync("test/contracts/**/*.t.sol", { cwd: root });
  return files
    .filter((file) => !/\/(invariants|attacks)\//.test(file))
    .map((file) => ({ file, tree: file.replace(/\.t\.sol$/, ".tree") }))
    .flatMap(({ file, tree }) => compareTree(tree, read(tree), read(file)));
}

await checkMain(import.meta.url, "Checks that branch trees name every Solidity test, and no other.", checkTrees);
