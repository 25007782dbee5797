import assert from "node:assert/strict";
import { test } from "node:test";
import type { LoadedProgram } from "../load/types.ts";
import { loadReleasedPackages } from "./released-packages.ts";

const fail = (): never => assert.fail("It asked or ran.");

function load(program: string, files: Record<string, string>): Promise<readonly LoadedProgram[]> {
  return loadReleasedPackages({ program, files }, { ask: fail, confirmMapping: fail, preview: fail });
}

async function listHeadings(table: string): Promise<readonly string[]> {
  const packages = await load("totals", { "a.csv": table });
  return packages.flatMap(({ files }) => new TextDecoder().decode(files.get("a.csv")).split("\n", 1));
}

test("names files as each release did", async () => {
  const packages = await load("a.sql", { "a.sql": '-- "may sales"', "May sales.csv": "n" });
  assert.deepEqual(
    packages.map(({ files }) => [...files.keys()][1]),
    ["May_sales.csv", "May sales.csv"],
  );
});

test("chooses columns as each release did", async () => {
  for (const heading of ["Year built", "Sales this year"])
    assert.deepEqual(await listHeadings(`District,${heading}\nNorth,1898\nNorth,1954\n`), ["group", "group,amount"]);
});

test("skips a release that refused the call", async () => {
  assert.deepEqual(await listHeadings("District,Seen\nNorth,1700000000\nNorth,1700000900\n"), ["group,amount"]);
});
