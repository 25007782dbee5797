// The guides' install lines with each npm. The repository has the real package.json, .npmrc and prepare.mjs, and a
// build that takes no time. command.test.ts checks the real build, which npm 10 runs once.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  globSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { listFiles, writeFiles } from "../../../scripts/lib/emit.ts";
import { digestOf } from "../../../scripts/lib/files.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { installWithNpm, NPM_VERSIONS, run } from "./install.ts";
import { buildOnce, commitAll, readInstallFlags } from "./packed.ts";

const REAL_FILES = ["package.json", ".npmrc", ".gitignore", "scripts/prepare.mjs", "scripts/setup/hardhat"];
const BUILD = `import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
if (existsSync("node_modules/not-for-the-build")) throw new Error("development tools were installed");
if (!readFileSync("scripts/package.json", "utf8").includes("not-for-the-build")) throw new Error("a manifest stayed changed");
const target: string = process.argv[2];
mkdirSync(target + "/packages/cli/bin", { recursive: true });
writeFileSync(target + "/packages/cli/bin/quorate.mjs", '#!/usr/bin/env node\\nconsole.log("built");');
writeFileSync(target + "/package.json", '{"name":"quorate","version":"0.1.0","files":["packages"]}');
`;

function writeRepository(folder: string): void {
  for (const file of REAL_FILES) cpSync(join(root, file), join(folder, file), { recursive: true });
  writeFiles(folder, [
    ["scripts/lib/build-clone.ts", BUILD],
    ["scripts/package.json", '{"name":"@quorate/scripts","devDependencies":{"not-for-the-build":"file:tool"}}'],
    ["scripts/tool/package.json", "{}"],
    ["packages/cli/package.json", '{"name":"@quorate/cli"}'],
    ["packages/cli/bin/quorate.mjs", 'console.log("not built");'],
  ]);
}

/** The user's own settings, plus the one that npm's warning about install scripts recommends. */
function writeUserConfig(folder: string): string {
  const [own, file] = [join(homedir(), ".npmrc"), join(folder, "npmrc")];
  writeFileSync(file, `${existsSync(own) ? readFileSync(own, "utf8") : ""}\nallow-scripts=esbuild\n`);
  return file;
}

for (const major of [10, 11, 12] as const) {
  for (const [scope, place] of [
    ["global", { bin: "bin", modules: "lib/node_modules" }],
    ["project", { bin: "node_modules/.bin", modules: "node_modules" }],
  ] as const) {
    test(`npm ${major} builds and installs from git with the manual's ${scope} line, readable for every user`, async () => {
      const flags = readInstallFlags(scope);
      const inputs = digestOf([...REAL_FILES, "test/integration/pack/{git.test,install}.ts"]);
      const digest = createHash("sha256")
        .update([inputs, NPM_VERSIONS[major], ...flags].join())
        .digest("hex");
      const install = (copy: string): void => {
        const folder = mkdtempSync(join(tmpdir(), "quorate npm "));
        try {
          const [repository, prefix] = [join(folder, "repository"), join(folder, "prefix")];
          writeRepository(repository);
          mkdirSync(prefix);
          const options = ["--prefix", prefix, "--userconfig", writeUserConfig(folder)];
          installWithNpm(major, [...flags, ...options, commitAll(repository)], prefix);
          cpSync(prefix, copy, { recursive: true, verbatimSymlinks: true });
        } finally {
          rmSync(folder, { recursive: true, force: true });
        }
      };
      const prefix = await buildOnce(`npm-${major}-${scope}`, install, digest);
      assert.equal(run(join(prefix, place.bin, "quorate"), [], prefix), "built\n");
      const installed = join(prefix, place.modules, "quorate");
      assert.deepEqual(listFiles(installed), ["package.json", "packages/cli/bin/quorate.mjs"]);
      assert.ok(lstatSync(installed).isDirectory());
      for (const path of globSync("**", { cwd: installed }))
        assert.ok(lstatSync(join(installed, path)).mode & 0o004, path);
    });
  }
}

test("prepare.mjs leaves a checkout as it is", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "git-clone"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeRepository(folder);
  const read = () => listFiles(folder).map((file) => [file, readFileSync(join(folder, file), "utf8")]);
  const before = read();
  run(process.execPath, ["scripts/prepare.mjs"], folder);
  assert.deepEqual(read(), before);
});
