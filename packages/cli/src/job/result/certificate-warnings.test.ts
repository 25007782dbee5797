import assert from "node:assert/strict";
import { test } from "node:test";
import { readDataNote, withDataNote } from "@quorate/core/internal";
import { loadProgram } from "@quorate/sdk/node";
import { findDisclosureWarning } from "./certificate-warnings.ts";

const load = (text: string, table = {}) => loadProgram({ program: "totals", files: { "t.csv": text }, table });
const [PLAIN, WIDE] = ["group,amount\nA,5\n", "group,amount,Name\nA,5,Ada\n"];

test("warns if a certificate hides a mapping", async () => {
  assert.match(findDisclosureWarning(await load(WIDE), "program") ?? "", /--show everything/);
  assert.equal(findDisclosureWarning(await load(PLAIN), "program"), undefined);
});

test("warns if it shows the hash of a table that stayed home", async () => {
  const pkg = await load(WIDE);
  const released = withDataNote(pkg, readDataNote(pkg)?.replace("0".repeat(64), "7".repeat(64)));
  assert.match(findDisclosureWarning(released, "everything") ?? "", /original table's hash/);

  for (const safe of [pkg, await load(PLAIN, { header: 1 })])
    assert.equal(findDisclosureWarning(safe, "everything"), undefined);
});

test("warns if it shows ballots that can be traced to voters", async () => {
  const warn = async (text: string) => {
    const settings = { candidates: "Ada; Bo", winners: "1" };
    return findDisclosureWarning(
      await loadProgram({ program: "stv", settings, files: { "t.csv": text } }),
      "everything",
    );
  };
  assert.match((await warn("1,ballots\nBo,17.5\nAda,2\n")) ?? "", /who voted how/);
  assert.equal(await warn("1\nBo\nAda\n"), undefined);
});
