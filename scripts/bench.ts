// `npm run bench`: every benchmark in bench/ one after the other, or the one that the first argument names.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import { root } from "./lib/workspace.ts";

const folder = join(root, "bench");
const names = globSync("*.ts", { cwd: folder })
  .map((file) => basename(file, ".ts"))
  .sort();
const usage = `usage: npm run bench [-- <name>] [options]

Runs one benchmark, or without a name all of them: ${names.join(", ")}. Writes nothing into git but with --write.

  --json    one line of JSON last; of several benchmarks merged into one object
  --smoke   run at the smallest size, and check only results
  --help    print this, or with a name that benchmark's own options`;

/** Runs a benchmark in a child process. With `keeps`, its output is captured rather than passed through. */
async function run(name: string, args: readonly string[], keeps = false): Promise<readonly string[]> {
  const argv = [join(folder, `${name}.ts`), ...args];
  const child = spawn(process.execPath, argv, { cwd: root, stdio: ["ignore", keeps ? "pipe" : "inherit", "inherit"] });
  const [[code], output] = await Promise.all([once(child, "close"), child.stdout === null ? "" : text(child.stdout)]);
  if (code !== 0) {
    console.error(`The benchmark ${name} failed with exit code ${code}.`);
    process.exit(code ?? 1);
  }
  return output.trimEnd().split("\n");
}

const args = process.argv.slice(2);
const [first = "", ...rest] = args;
if (names.includes(first)) await run(first, rest);
else if (args.includes("--help")) console.log(usage);
else if (first !== "" && !first.startsWith("-")) {
  console.error(`There is no benchmark "${first}".\n\n${usage}`);
  process.exitCode = 64;
} else {
  const merged = {};
  for (const name of names) {
    const lines = await run(name, args, args.includes("--json"));
    const last = lines.at(-1) ?? "";
    if (last !== "") Object.assign(merged, JSON.parse(last));
    if (last !== "") console.log(lines.slice(0, -1).join("\n"));
  }
  if (args.includes("--json")) console.log(JSON.stringify(merged));
}
