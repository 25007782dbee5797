import assert from "node:assert/strict";
import { test } from "node:test";
import type { Engine } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { buildManifest, testAddress } from "@quorate/testkit";
import type { JobClient } from "../client.ts";
import type { ResolvedJobOptions } from "../steps/request/job-options.ts";
import { identifyJob, type JobIdentity } from "./identity.ts";

const client = { client: { chainId: 1, market: testAddress(1) }, contract: { address: testAddress(2) } } as JobClient;
const terms = { token: testAddress(3), priceCeiling: 5n } as ResolvedJobOptions;

function identify(engine: Engine, calloutBps = 1_000): JobIdentity {
  const manifest = buildManifest({ engine });
  return identifyJob(
    client,
    { manifest, files: new Map([[manifest.program, Uint8Array.of(1)]]) },
    { ...terms, calloutBps },
    {},
  );
}

test("a run keeps its key and fingerprint in every version of its engine", () => {
  for (const engine of engines) {
    const released = identify({ name: engine.name, version: engine.name === "quickjs" ? "0.32.0+8" : "1.3.0" });
    const { fingerprints, keyPrefixes } = identify(engine);

    assert.equal(fingerprints[0], released.fingerprints[0]);
    for (const prefix of released.keyPrefixes) assert.ok(keyPrefixes.includes(prefix), engine.version);
  }
});

test("a no-result fee that has followed gas doesn't make another run", () => {
  const { engine } = buildManifest();
  assert.equal(identify(engine, 5_000).keyPrefixes[0], identify(engine).keyPrefixes[0]);
});
