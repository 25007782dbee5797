import assert from "node:assert/strict";
import { test } from "node:test";
import type { Command } from "commander";
import { ExitCode } from "../framework/exit-codes.ts";
import { createOutput } from "../output/output.ts";
import { createProgram, run } from "../program.ts";

/** Parses a command line without running it. */
async function parse(line: string): Promise<{ readonly path: string; readonly options: Record<string, unknown> }> {
  const argv = line.split(" ");
  const program = await createProgram(() => {}, argv);
  const parsed = { path: "", options: {} };
  for (const leaf of program.commands.flatMap((group) => group.commands)) {
    leaf.action(() => {
      Object.assign(parsed, { path: `${(leaf.parent as Command).name()} ${leaf.name()}`, options: leaf.opts() });
    });
  }
  await program.parseAsync(argv, { from: "user" });
  return parsed;
}

const JOB = "job run a.js --price 1";

for (const [current, deprecated, key, value, defaultValue] of [
  [`${JOB} --settlement-fee 2`, "--carrier-fee 2", "carrierFee", "2", undefined],
  [`${JOB} --no-result-fee 20`, "--callout 20", "callout", "20", undefined],
  ["devnet start --no-demo", "--no-stories", "demo", false, true],
] as const) {
  test(`${deprecated} is an alias in "${current}"`, async () => {
    const base = current.slice(0, current.lastIndexOf(" --"));
    for (const line of [current, `${base} ${deprecated}`, `${current} ${deprecated}`])
      assert.equal((await parse(line)).options[key], value, line);
    assert.equal((await parse(base)).options[key], defaultValue);
  });
}

test("rejects a flag and its alias with different values", async () => {
  for (const [flags, message] of [
    ["--settlement-fee 2 --carrier-fee 3", /--settlement-fee 2 and --carrier-fee 3 give one option two values/],
    ["--callout 5 --no-result-fee 6", /--no-result-fee 6 and --callout 5 give .* Use only --no-result-fee\./],
  ] as const) {
    let printed = "";
    const stream = { write: (text: unknown) => (printed += String(text)) };
    const output = (json: boolean) => createOutput({ json, stdout: stream, stderr: stream });
    assert.equal(await run(`${JOB} ${flags}`.split(" "), output), ExitCode.Usage);
    assert.match(printed, /^USAGE_COMMAND_LINE: /);
    assert.match(printed, message);
  }
});

test("renamed commands still run under their old names", async () => {
  for (const group of ["data-provider", "domain"])
    assert.equal((await parse(`${group} status`)).path, "data-provider status");
  for (const name of ["enroll", "enrol"]) assert.equal((await parse(`subject ${name} CODE`)).path, "subject enroll");
});
