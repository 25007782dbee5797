import assert from "node:assert/strict";
import { test } from "node:test";
import type { Manifest, Package } from "@quorate/core/internal";
import { drawSource, findProgram } from "@quorate/programs/internal";
import { assertCode, testAddress, testDomain, testHash } from "@quorate/testkit";
import { examplePackage } from "../../testing/example-package.ts";
import { hangUp } from "../../testing/fake-chain.ts";
import { BY_BLOCK, createDrawChain, DRAW, getDrawArguments } from "../../testing/locked-draw.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { checkSeed } from "./check-seed.ts";

const chain = createDrawChain(BY_BLOCK);
const silent = { ...chain, getCode: hangUp, getBlock: hangUp, getTransaction: hangUp };
const list = await examplePackage(DRAW);
const TOTALS = findProgram("totals") ?? assert.fail();
const args = getDrawArguments(BY_BLOCK);

const check = ({ manifest, files }: Package, changes: Partial<Manifest>, client = chain) =>
  checkSeed({ ...testDomain, public: client }, { manifest: { ...manifest, ...changes }, files }, testAddress(1));

test("a draw is paid for only with the list and seed that it locked", async () => {
  await check(list, { args });

  await assertCode(check(await examplePackage(DRAW, { text: "name\nEve\n" }), { args }), "DRAW_REFUSED");
  await assertCode(check(list, { args: getDrawArguments(BY_BLOCK, { seed: testHash(1) }) }), "DRAW_REFUSED");
  await assertCode(check(list, { args }, silent), "NODE_REFUSED");
});

test("a typed seed, and a job that isn't a ready draw, need no chain", async () => {
  await check(list, {}, silent);
  await check(scriptPackage(""), { args }, silent);
  await check(list, { args, program: "shared.js" }, silent);
  await check(list, { args, engine: { name: "wasi-p1", version: "1.5.0" } }, silent);
  await check(await examplePackage(TOTALS), { args }, silent);
});

test("custom code that names a block's seed is checked too", async () => {
  const from = drawSource({ chainId: testDomain.chainId, block: 100n, note: testHash(1) });
  await assertCode(check(scriptPackage(""), { args: [`from=${from}`] }, silent), "NODE_UNREACHABLE");
});
