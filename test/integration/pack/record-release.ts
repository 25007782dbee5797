// Stores a commit's exports, commands and routes as released/<commit>.tgz. Run it once for each release, and add the
// commit to released.ts and released-usage.test.ts.
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compilePackage, writeFiles } from "../../../scripts/lib/emit.ts";
import { collectInterfaces } from "../../../scripts/lib/interfaces.ts";
import { packageNames, readManifest, root } from "../../../scripts/lib/workspace.ts";
import { packedManifest } from "../../../scripts/pack.ts";
import { run } from "./install.ts";
import { listSolidityNames } from "./released.ts";
import { listCommands, listRouteParts } from "./released-usage.ts";

const SOURCES = ["packages", "contracts", "docs/reference", "test/contracts/harness", "test/vectors/exports"];

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("usage: node test/integration/pack/record-release.ts <commit>");
const work = mkdtempSync(join(tmpdir(), "quorate-release-"));
try {
  run("git", ["archive", "--output", join(work, "sources.tar"), commit, ...SOURCES], root);
  run("tar", ["xf", "sources.tar"], work);
  const record = join(work, "record");
  const solidity = [...collectInterfaces(work)].map(([file, text]) => [file, listSolidityNames(text)]);
  writeFiles(record, [["exports/contracts.json", JSON.stringify(Object.fromEntries(solidity))]]);
  const usage = { commands: listCommands(work), routes: listRouteParts(work) };
  writeFiles(record, [["usage.json", JSON.stringify(usage)]]);

  for (const name of packageNames(work)) {
    const surface = join(work, "test/vectors/exports", `${name}.json`);
    // The command line is private in the workspace, but it's packed with its exit codes.
    if (!existsSync(surface) && name !== "cli") continue;
    const folder = join(work, "packages", name);
    // TypeScript deduplicates packages with the same name and version.
    const manifest = { ...packedManifest(readManifest(folder)), version: `0.0.0-release-${commit}` };
    const declarations = [...compilePackage(folder)].filter(([path]) =>
      name === "cli" ? /^dist\/(index|framework\/exit-codes)\.d\.ts$/.test(path) : path.endsWith(".d.ts"),
    );
    writeFiles(join(record, name), [...declarations, ["package.json", JSON.stringify(manifest)]]);
    writeFiles(record, [
      [`exports/${name}.json`, name === "cli" ? '{".":["ExitCode"]}' : readFileSync(surface, "utf8")],
    ]);
  }
  run("tar", ["czf", join(import.meta.dirname, "released", `${commit}.tgz`), "."], record);
} finally {
  rmSync(work, { recursive: true, force: true });
}
