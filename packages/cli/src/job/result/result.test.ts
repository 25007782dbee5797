import assert from "node:assert/strict";
import { test } from "node:test";
import { canonicalJson, type Package, utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { newestEngine } from "@quorate/sandbox/internal";
import { buildManifest } from "@quorate/testkit";
import { describeReadyResult } from "./print-result.ts";
import { describeShown } from "./result.ts";

const source = (await findProgram("draw")?.source()) ?? "";
const build = (program: string, env: Record<string, string> = {}): Package => ({
  manifest: buildManifest({ engine: newestEngine("quickjs"), program: "draw.js", args: [], env }),
  files: new Map([["draw.js", utf8(program)]]),
});
const result = utf8(
  JSON.stringify({ names: 2, seedFrom: "me", winners: [{ place: 1, name: "Ada\n2  Eve\u001b[2J" }] }),
);

test("a name in a ready program's result can't break out of its line", () => {
  assert.deepEqual(describeReadyResult(build(source), result), [
    "Ada\\n2  Eve\\u001b[2J won, out of 2 names. Stated source of the seed: me",
    "  Place  Name",
    "      1  Ada\\n2  Eve\\u001b[2J",
  ]);
});

test("a program that only looks like a ready one gets no summary", () => {
  for (const pkg of [build(`${source} `), build(source, { A: "1" }), undefined])
    assert.equal(describeReadyResult(pkg, result), undefined);
});

test("a Merkle root comes with the leaf of its job's tree", async () => {
  const program = "reward-root.js";
  const pkg = {
    manifest: buildManifest({ engine: newestEngine("quickjs"), program, args: ["tree=packed"], env: {} }),
    files: new Map([[program, utf8((await findProgram("reward-root")?.source()) ?? "")]]),
  };
  assert.match(String(describeReadyResult(pkg, new Uint8Array(64))), /0x0{64}.*\(account, beneficiary, amount\)/);
});

test("a certificate that shows a recipe doesn't promise that the data stays secret", () => {
  const describe = (env: Record<string, string>): string => {
    const bytes = utf8(canonicalJson(buildManifest({ env })));
    return describeShown({ package: { hashes: [], parts: [{ index: 0, salt: "0x", name: "", bytes }] } }, "program");
  };
  assert.match(describe({}), /The data stays secret$/);
  assert.match(describe({ QUORATE_ORIGINS_0: "[]" }), /anyone can fetch or guess its data$/);
});
