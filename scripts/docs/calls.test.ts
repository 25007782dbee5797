import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import ts from "typescript";
import { exportsOf } from "../lib/program.ts";
import { renderCalls } from "./calls.ts";

const SOURCE = `type Request = {
  /** A path. */
  readonly program: string;
  /** More paths. */
  readonly data?: string | readonly string[] | undefined;
};
type Connection = {
  estimate(id: string, request: Request): void;
  /** Runs it. */
  runJob(request: Request, options?: {}): Promise<{ cost: bigint }>;
};
export declare function connect(): Promise<Connection>;
`;

test("the page of SDK calls describes each member once, with an example from the guides", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-calls-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, "index.ts");
  writeFileSync(file, SOURCE);

  const program = ts.createProgram([file], { strict: true, lib: ["lib.es5.d.ts"], types: [] });
  const { symbol } = exportsOf(program, file).find(({ name }) => name === "connect") ?? assert.fail();
  const page = renderCalls(program.getTypeChecker(), symbol, "await quorate.runJob(job);\nexit();");

  for (const line of [
    "`runJob(request, options?)`",
    "Runs it.",
    "await quorate.runJob(job);",
    "| `program` | `string` | A path. |",
    "| `data?` | `string \\| string[]` | More paths. |",
    "| `cost` | `bigint` |  |",
    "`request`, as for [`runJob`](#runjob).",
  ])
    assert.equal(page.split("\n").filter((each) => each === line).length, 1, line);
  assert.doesNotMatch(page, /exit|length/);
});
