import assert from "node:assert/strict";
import { test } from "node:test";
import { newestEngine } from "@quorate/sandbox/internal";
import { assertCode } from "@quorate/testkit";
import { checkCertificate, parseCertificate } from "../../index.ts";
import { makePackage } from "../../steps.ts";
import { certificateLinkPart } from "../../verify/index.ts";
import { mockJobMarket } from "./index.ts";

test("each kind of certificate gets the matching verdict", async () => {
  const market = mockJobMarket();
  const good = await checkCertificate(market.certificate("42\n"), market);
  assert.match(good.sentence, /^Accepted by 3 of 3 providers on \d+ \w+ \d{4}, but the program is hidden/);
  assert.equal(new TextDecoder().decode(good.certificate?.result), "42\n");
  const forged = await checkCertificate(market.certificate("42\n", { kind: "forged" }), market);
  assert.match(forged.sentence, /accepted a different result/);
  const undone = await checkCertificate(market.certificate("42\n", { kind: "undone" }), market);
  assert.match(undone.sentence, /no such job/);
});

test("a certificate can show its program and data, and other processes can read its chain", async () => {
  const market = mockJobMarket();
  const prepared = makePackage({
    manifest: {
      version: 1,
      engine: newestEngine("quickjs"),
      program: "sum.js",
      args: [],
      env: {},
      limits: { fuel: 1_000_000_000, memoryBytes: 64 * 1024 ** 2, outputBytes: 4_096, wallTimeMs: 10_000 },
    },
    files: { "sum.js": "print(6 * 7)" },
  });
  const options = { accepts: market.accepts, rpc: await market.listen(), again: true };
  const { steps, settlement } = await checkCertificate(market.certificate("42\n", { prepared }), options);
  assert.deepEqual(
    steps.map(({ state }) => state),
    ["passed", "passed", "passed"],
  );
  assert.equal(settlement?.confirmed, true);
});

test("rejects a certificate of an impossible job, and a host's 404 page", async () => {
  const json = JSON.parse(mockJobMarket().certificate("42\n"));
  for (const [change, words] of [
    [{ seats: 0 }, /can't decide/],
    [{ expiry: -1 }, /request\.expiry/],
    [{ commitWindow: 0 }, /commitWindow/],
  ] as const) {
    const text = JSON.stringify({ ...json, request: { ...json.request, ...change } });
    assert.match((await assertCode(() => parseCertificate(text), "CERTIFICATE_INVALID")).message, words);
  }
  await assertCode(() => certificateLinkPart({} as never), "CERTIFICATE_INVALID");
  const page = "<!doctype html><title>Home</title>";
  assert.match((await assertCode(() => parseCertificate(page), "CERTIFICATE_INVALID")).message, /address may be wrong/);
});
