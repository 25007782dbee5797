import assert from "node:assert/strict";
import { hash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FatalError } from "@quorate/core";
import { CIRCUITS, type Circuit } from "@quorate/receipt-check/internal/questions";
import { circuitArtifacts, withVerificationKeys } from "./artifacts.ts";
import { createKeyVerifier } from "./key-verifier.ts";
import { readConstraints, type runSetupStep } from "./setup.ts";
import { loadVerifiedArtifacts } from "./verify-keys.ts";

type Key = Record<string, unknown>;
type Step = { step: string; constraints?: Uint8Array; phase1: string; to?: string; initial?: string; key?: string };

const shipped = withVerificationKeys(await circuitArtifacts());
const getShippedKey = (circuit: Circuit) => shipped[circuit].verificationKey as Key;
const refusal = new FatalError("USAGE_CEREMONY", "It doesn't follow from the circuit.");

/** A ceremony's folder with tiny keys, and steps that accept each key unless `onStep` throws. */
function setUp(t: TestContext, onStep: (step: Step) => void = () => {}) {
  const home = mkdtempSync(join(tmpdir(), "quorate-keys-"));
  t.after(() => rmSync(home, { recursive: true }));
  const artifactsDir = join(home, "final");
  const phase1 = join(home, "phase1.ptau");
  mkdirSync(artifactsDir);
  writeFileSync(phase1, "powers of tau");

  const getPath = (circuit: Circuit) => join(artifactsDir, `${circuit}.zkey`);
  const publish = (circuit: Circuit, content: string, change: Key = {}) => {
    const key = { ...getShippedKey(circuit), provingKeySha256: hash("sha256", content), ...change };
    writeFileSync(getPath(circuit), content);
    writeFileSync(join(artifactsDir, `${circuit}.wasm`), "");
    writeFileSync(join(artifactsDir, `${circuit}.json`), JSON.stringify(key));
  };
  for (const circuit of CIRCUITS) publish(circuit, circuit);

  const steps: Step[] = [];
  const runStep = (async (step: string, parameters: Omit<Step, "step">, signal?: AbortSignal) => {
    steps.push({ step, ...parameters });
    onStep({ step, ...parameters });
    signal?.throwIfAborted();
    if (parameters.to !== undefined) writeFileSync(parameters.to, "");

    const circuit = CIRCUITS.find((each) => parameters.key === getPath(each));
    return circuit && { contributions: [], verificationKey: getShippedKey(circuit) };
  }) as typeof runSetupStep;

  const load = (options = {}) => loadVerifiedArtifacts({ artifactsDir, ...options }, runStep);
  const listVerified = () => steps.flatMap(({ key }) => key ?? []);
  return { home, artifactsDir, phase1, getPath, publish, steps, runStep, load, listVerified };
}

test("verifies the phase 1, and then each key against its own circuit", async (t) => {
  const { load, steps, phase1, getPath } = setUp(t);
  const artifacts = await load();

  assert.deepEqual(steps[0], { step: "verifyPhase1", phase1 });
  for (const circuit of CIRCUITS) {
    const verification = steps.find(({ key }) => key === getPath(circuit));
    const start = steps.find(({ to }) => to !== undefined && to === verification?.initial);
    assert.ok(Buffer.from(await readConstraints(circuit)).equals(start?.constraints ?? Buffer.of()), circuit);
    assert.deepEqual([start?.phase1, verification?.phase1], [phase1, phase1]);
    assert.deepEqual([artifacts[circuit].zkey, artifacts[circuit].wasm], [getPath(circuit), shipped[circuit].wasm]);
  }
});

for (const circuit of CIRCUITS) {
  test(`refuses the keys and remembers nothing if only that of ${circuit} fails`, async (t) => {
    const { load, home } = setUp(t, ({ key }) => {
      if (key?.endsWith(`${circuit}.zkey`)) throw refusal;
    });
    const cacheDir = join(home, "cache");

    await assert.rejects(load({ cacheDir }), { code: "ARTIFACTS_UNVERIFIED", message: /doesn't follow/ });
    assert.equal(existsSync(cacheDir), false);
  });
}

test("refuses keys whose phase 1 fails", async (t) => {
  const { load } = setUp(t, ({ step }) => {
    if (step === "verifyPhase1") throw refusal;
  });
  await assert.rejects(load(), { code: "ARTIFACTS_UNVERIFIED" });
});

test("refuses a verification key with any point that isn't the proving key's", async (t) => {
  const { load, publish } = setUp(t);
  const { vk_alpha_1: alpha, vk_beta_2: beta, vk_delta_2: delta, IC } = getShippedKey("scorecard");
  const signals = IC as readonly unknown[];
  const changes = {
    vk_alpha_1: signals[0],
    vk_beta_2: delta,
    vk_gamma_2: beta,
    vk_delta_2: beta,
    IC: signals.with(1, alpha),
  };

  for (const [name, point] of Object.entries(changes)) {
    publish("scorecard", "scorecard", { [name]: point });
    await assert.rejects(load(), { code: "ARTIFACTS_UNVERIFIED", message: /isn't its own/ }, name);
  }
});

test("verifies only the keys that aren't this package's", async (t) => {
  const { load, listVerified, getPath, artifactsDir, runStep, phase1 } = setUp(t);
  const useShipped = (circuit: Circuit) => {
    copyFileSync(shipped[circuit].zkey, getPath(circuit));
    rmSync(join(artifactsDir, `${circuit}.json`));
  };

  useShipped("sealed-answer");
  await load();
  useShipped("scorecard");
  rmSync(phase1);
  await load();
  await loadVerifiedArtifacts({}, runStep);

  assert.deepEqual(listVerified(), [getPath("scorecard")]);
});

test("remembers verified keys only in a cache, and only until one of them changes", async (t) => {
  const { load, listVerified, publish, home } = setUp(t);
  const countAfter = async (options: object) => load(options).then(() => listVerified().length);
  const cached = { cacheDir: join(home, "cache") };

  assert.deepEqual([await countAfter({}), await countAfter(cached), await countAfter(cached)], [2, 4, 4]);
  publish("scorecard", "another key");
  assert.equal(await countAfter(cached), 6);
});

test("needs a phase 1 file, unless one is named", async (t) => {
  const { load, phase1, home, steps } = setUp(t);
  const named = join(home, "other.ptau");
  writeFileSync(named, readFileSync(phase1));
  rmSync(phase1);

  await assert.rejects(load(), { code: "PHASE1_MISSING" });
  await load({ phase1: named });
  assert.deepEqual(new Set(steps.map((step) => step.phase1)), new Set([named]));
});

test("doesn't blame the keys for a cancellation or a fault of this machine", async (t) => {
  const canceled = setUp(t).load({ signal: AbortSignal.abort(new Error("canceled")) });
  await assert.rejects(canceled, { message: "canceled" });

  const broken = setUp(t, () => assert.fail("out of memory")).load();
  await assert.rejects(broken, { message: "out of memory" });
});

test("gives up on keys that take hours to verify", async (t) => {
  t.mock.method(AbortSignal, "timeout", () => AbortSignal.abort());
  await assert.rejects(setUp(t).load(), { code: "ARTIFACTS_UNVERIFIED", message: /over 6 hours/ });
});

test("computes an initial key once for each circuit and phase 1", async (t) => {
  const { home, phase1, runStep, steps } = setUp(t);
  const cacheDir = join(home, "cache");
  const { getInitialKey } = createKeyVerifier({ phase1, cacheDir, runStep });

  for (const circuit of [...CIRCUITS, "scorecard"] as const) await getInitialKey(circuit);
  writeFileSync(phase1, "other powers");
  await getInitialKey("scorecard");

  assert.deepEqual([steps.length, readdirSync(cacheDir).length], [3, 3]);
});
