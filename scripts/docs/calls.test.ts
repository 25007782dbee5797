import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import ts from "typescript";
import { exportsOf } from "../lib/program.ts";
import { CALLS_PAGE, compareCalls } from "./calls.ts";

const SOURCE = `type Request = { readonly program: string; readonly data?: string | readonly string[] | undefined };
type Connection = { readonly address: string; run(request: Request, options?: {}): Promise<{ cost: bigint }> };
export declare function connect(): Promise<Connection>;
`;

const PAGE = `# Calls

## connect

\`connect()\`

## run

\`run(request, options?)\`

| \`request\` | Type | Meaning |
|---|---|---|
| \`program\` | text | a path |
| \`data?\` | \`string \\| string[]\` | paths |

| Returns | Type | Meaning |
|---|---|---|
| \`cost\` | \`bigint\` | base units |
`;

test("the page of SDK calls has to match their types", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-calls-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, "index.ts");
  writeFileSync(file, SOURCE);

  const program = ts.createProgram([file], { strict: true, lib: ["lib.es5.d.ts"], types: [] });
  const { symbol } = exportsOf(program, file).find(({ name }) => name === "connect") ?? assert.fail();
  const compare = (page: string): readonly string[] =>
    compareCalls(page, program.getTypeChecker(), symbol).map((finding) => finding.replace(`${CALLS_PAGE}: `, ""));

  assert.deepEqual(compare(PAGE), []);
  for (const [right, wrong, ...findings] of [
    ["## run", "## start", "start isn't a call", "run has no section"],
    ["options?", "options", "run doesn't show `run(request, options?)`"],
    ["| `request`", "| `job`", "run has no parameter job"],
    ["`program`", "`path`", "run, request: path doesn't exist", "run, request: program is required, but has no row"],
    ["`data?`", "`data`", "run, request: data is optional"],
    ["`bigint`", "`number`", "run, Returns: cost has the type bigint"],
  ] as const)
    assert.deepEqual(compare(PAGE.replace(right, wrong)), findings);
});
