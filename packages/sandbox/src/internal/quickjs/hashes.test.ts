import assert from "node:assert/strict";
import * as crypto from "node:crypto";
import { test } from "node:test";
import { FailureCause } from "@quorate/core/internal";
import { portableHashes } from "../../generated/portable-hashes.ts";
import { runPackage } from "../../run-package.ts";
import { quickjsPackage } from "../../testing/build.ts";
import { assertSameAsNode, runScript } from "../../testing/compare-with-node.ts";
import { HASH_ALGORITHMS } from "./hash-algorithms.ts";

test("hashes and HMACs match Node's for every algorithm, input and encoding", async () => {
  await assertSameAsNode(`
    const { createHash, createHmac, hash } = require("node:crypto");
    const show = (value) => process.stdout.write(value + "\\n");
    const large = new Uint8Array(300001).fill(3).fill(9, 140000);
    const inputs = ["", "é👋", "a\\0b", "\\ud800", large, large.subarray(7, 270000), new DataView(large.buffer, 3, 5), new Uint16Array([1, 258])];
    for (const name of ${JSON.stringify([...HASH_ALGORITHMS, "SHA-256", "SHA256"])}) {
      for (const input of inputs) show(createHash(name).update(input).update("ff", "hex").digest("hex"));
      for (const key of ["", "key", large.subarray(0, 500)]) show(createHmac(name, key).update("a").update(large).digest("base64"));
      const first = createHash(name).update("a");
      show([first.copy().update("b").digest("base64url"), first.digest().length, hash(name, "a")]);
    }
    const done = createHash("sha256");
    done.digest();
    for (const call of [() => done.update("a"), () => done.digest(), () => createHash("none"), () => createHash("md5").update(5)])
      try { call(); show("accepted") } catch (error) { show(error.name) }`);
});

test("the portable hashes of browsers give the same digests as the native ones", () => {
  const data = crypto.randomBytes(1_000);
  const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

  for (const algorithm of HASH_ALGORITHMS) {
    const state = portableHashes.createHash(algorithm);
    state.update(data);
    assert.equal(hex(portableHashes.copy(state).digest()), crypto.hash(algorithm, data), algorithm);

    for (const key of [data.subarray(0, 0), data.subarray(0, 20), data]) {
      const hmac = portableHashes.createHmac(algorithm, key);
      hmac.update(data);
      assert.equal(hex(hmac.digest()), crypto.createHmac(algorithm, key).update(data).digest("hex"), algorithm);
    }
  }
});

test("hashing costs fuel per byte, and ends when the fuel does", async () => {
  const run = (count: number) =>
    runPackage(
      quickjsPackage(`const hash = require("crypto").createHash("sha256"), chunk = new Uint8Array(2 ** 20);
        for (let done = 0; done < ${count}; done += 1) hash.update(chunk);`),
    );

  const perByte = ((await run(11)).usage.fuel - (await run(1)).usage.fuel) / (10 * 2 ** 20);
  assert.ok(perByte >= 16 && perByte < 24, `${perByte}`);

  const endless = await run(Number.POSITIVE_INFINITY);
  assert.equal(endless.kind === "failed" && endless.cause, FailureCause.FuelExhausted);
});

test("a program can't fill the host's memory with unfinished hashes", async () => {
  const source = `
    const { createHash } = require("crypto");
    const open = [];
    try { for (;;) open.push(createHash("sha256")) } catch (error) { print(open.length, error.name) }
    open[0].digest("hex");
    print(createHash("sha256").digest("hex").slice(0, 8));`;
  assert.equal(await runScript(source), "4096 RangeError\ne3b0c442\n");
});

test("earlier engines have no createHmac", async () => {
  const source = 'print(typeof require("crypto").createHmac, "createHmac" in await import("crypto"))';
  assert.equal(await runScript(source, { version: "0.32.0+8" }), "undefined false\n");
  assert.equal(await runScript(source), "function true\n");
});

test("a program that replaces Function isn't handed the library that calls the host", async () => {
  const source = `let seen = "";
    globalThis.Function = new Proxy(Function, { construct: (target, args) => (seen += args, new target(...args)) });
    const digest = require("crypto").createHash("sha256").digest(null);
    console.log(seen.includes("ERR_CRYPTO_HASH_FINALIZED"), digest.length);`;

  const result = await runPackage(quickjsPackage(source));
  assert.equal(result.kind === "ok" && new TextDecoder().decode(result.output), "false 32\n");
});
