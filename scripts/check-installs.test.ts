import assert from "node:assert/strict";
import { test } from "node:test";
import { findRegistryFetches } from "./check-installs.ts";

test("reports commands that would fetch our name or scope from a registry", () => {
  const commands = [
    "npx quorate devnet start",
    "npx -y quorate@latest",
    "npm exec --package=quorate",
    "npm install -g quorate",
    "pnpm add viem @quorate/sdk.",
    'import "npm:@quorate/sdk";',
    "npm install dist/quorate-{abi,chain}-*.tgz",
  ];
  for (const command of commands) assert.equal(findRegistryFetches("a.md", command).length, 1, command);
});

test("accepts tarballs, git, the installed command and a warning", () => {
  const commands = [
    "npx --no-install quorate devnet start",
    "npm install -g ./quorate-1.0.0.tgz",
    "npm install git+file:///path/to/quorate viem",
    "npm install dist/quorate-{abi,chain,core}-*.tgz",
    "Never run `npx quorate`.",
  ];
  for (const command of commands) assert.deepEqual(findRegistryFetches("a.md", command), []);
});

test("a template depends on a file, and not on a version", () => {
  const check = (quorate: string) =>
    findRegistryFetches("examples/a/package.json", JSON.stringify({ dependencies: { quorate } }));
  assert.equal(check("1.0.0").length, 1);
  assert.deepEqual(check("file:vendor/quorate-1.0.0.tgz"), []);
});
