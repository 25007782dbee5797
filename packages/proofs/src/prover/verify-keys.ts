// A Groth16 proof hides its witness only if the proving key is well formed. A hash that others chose doesn't show that.
import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { FatalError, isQuorateError, type Logger } from "@quorate/core";
import {
  CIRCUITS,
  type Circuit,
  parseVerificationKey,
  verificationKeyOf,
} from "@quorate/receipt-check/internal/questions";
import { type CircuitArtifacts, circuitArtifacts } from "./artifacts.ts";
import { createKeyVerifier } from "./key-verifier.ts";
import { readConstraints, runSetupStep } from "./setup.ts";

/** Where a prover's keys come from. */
export type KeyOptions = {
  /** The directory with a trusted setup's keys, which are verified first. Default: this package's keys. */
  readonly artifactsDir?: string | undefined;
  /** A directory of your own that remembers verified keys. Without it, each start verifies them for minutes. */
  readonly cacheDir?: string | undefined;
  /** Path of the setup's phase 1 file. Default: `phase1.ptau` in `artifactsDir` or its parent. */
  readonly phase1?: string | undefined;
  /** Cancels the verification. */
  readonly signal?: AbortSignal | undefined;
  readonly logger?: Logger | undefined;
};

/** Public phase 1 files, whose 2^28 powers take hours to verify, and the one of this package's keys. */
const KNOWN_PHASE1 = {
  sha256: [
    "3ca1149e9349b22b0ee0649399cfb787677129b7b1189d1899fc0d615d9583db", // ppot_0080_14
    "8dd31d43d078430b15790344e614fed1a94d91b86078c1683d0195b991a9f603", // development
  ],
  // powersOfTau28_hez_final_14 to 16, as snarkjs lists them.
  blake2b512: [
    "eeefbcf7c3803b523c94112023c7ff89558f9b8e0cf5d6cdcba3ade60f168af4a181c9c21774b94fbae6c90411995f7d854d02ebd93fb66043dbb06f17a831c1",
    "982372c867d229c236091f767e703253249a9b432c1710b4f326306bfa2428a17b06240359606cfe4d580b10a5a1f63fbed499527069c18ae17060472969ae6e",
    "6a6277a2f74e1073601b4f9fed6e1e55226917efb0f0db8a07d98ab01df1ccf43eb0e8c3159432acd4960e2f29fe84a4198501fa54c8dad9e43297453efec125",
  ],
};

/** A file can claim a beacon that takes centuries to hash. */
const TIMEOUT_HOURS = 6;

/**
 * Locates proving keys that are safe to use: this package's, or ones that follow from its circuits and a valid phase 1.
 * Witness calculators see people's records, so they're always this package's.
 *
 * @throws FatalError `ARTIFACTS_UNVERIFIED`, `PHASE1_MISSING`, and what `circuitArtifacts` throws.
 */
export async function loadVerifiedArtifacts(
  options: KeyOptions,
  runStep: typeof runSetupStep = runSetupStep,
): Promise<CircuitArtifacts> {
  const { artifactsDir, cacheDir, logger } = options;
  const shipped = await circuitArtifacts();
  if (artifactsDir === undefined) return shipped;

  const given = await circuitArtifacts(artifactsDir);
  const foreign = CIRCUITS.filter((circuit) => getKeyHash(circuit, given) !== getKeyHash(circuit, shipped));
  const record = cacheDir && join(cacheDir, await fingerprint(given));
  const isRemembered = record !== undefined && existsSync(record);

  if (foreign.length > 0 && !isRemembered) {
    const phase1 = options.phase1 ?? findPhase1(artifactsDir);
    logger?.info("verifying_proving_keys", { folder: artifactsDir });
    await verifyKeys(given, foreign, { ...options, phase1 }, runStep);
    if (record !== undefined) await remember(record);
  }

  const entries = CIRCUITS.map((circuit) => [circuit, { ...given[circuit], wasm: shipped[circuit].wasm }]);
  return Object.fromEntries(entries) as CircuitArtifacts;
}

/** The SHA-256 hash that `circuitArtifacts` found a proving key to have. */
export function getKeyHash(circuit: Circuit, artifacts: CircuitArtifacts): string {
  const key = artifacts[circuit].verificationKey ?? verificationKeyOf(circuit);
  return (key as { readonly provingKeySha256: string }).provingKeySha256;
}

async function fingerprint(artifacts: CircuitArtifacts): Promise<string> {
  const constraints = await Promise.all(
    CIRCUITS.map(async (circuit) => hash("sha256", await readConstraints(circuit))),
  );
  const keys = CIRCUITS.map((circuit) => artifacts[circuit].verificationKey);
  return hash("sha256", JSON.stringify({ version: 1, constraints, keys }));
}

async function remember(record: string): Promise<void> {
  await mkdir(join(record, ".."), { recursive: true, mode: 0o700 });
  await writeFile(record, "", { mode: 0o600 });
}

function findPhase1(folder: string): string {
  const found = [join(folder, "phase1.ptau"), join(folder, "..", "phase1.ptau")].find((path) => existsSync(path));
  if (found !== undefined) return found;

  throw new FatalError(
    "PHASE1_MISSING",
    `The proving keys in ${folder} can't be verified without their ceremony's phase1.ptau, and unverified keys ` +
      "could expose people's records. Copy that file into the folder, and try again.",
    { docsPath: "operate/trusted-setup.md" },
  );
}

async function verifyKeys(
  artifacts: CircuitArtifacts,
  circuits: readonly Circuit[],
  { phase1, signal: canceled }: KeyOptions & { readonly phase1: string },
  runStep: typeof runSetupStep,
): Promise<void> {
  const timeout = AbortSignal.timeout(TIMEOUT_HOURS * 3_600_000);
  const signal = AbortSignal.any(canceled === undefined ? [timeout] : [timeout, canceled]);
  const scratch = await mkdtemp(join(tmpdir(), "quorate-verify-"));
  const verifier = createKeyVerifier({ phase1, cacheDir: scratch, signal, runStep });

  try {
    const bytes = await readFile(phase1);
    const isKnown = Object.entries(KNOWN_PHASE1).some(([algorithm, hashes]) => hashes.includes(hash(algorithm, bytes)));
    if (!isKnown) await runStep("verifyPhase1", { phase1 }, signal);

    for (const circuit of circuits) {
      const { zkey, verificationKey: published } = artifacts[circuit];
      const { verificationKey } = await verifier.verify(circuit, zkey);
      if (!isDeepStrictEqual(listPoints(verificationKey), listPoints(published)))
        throw unverified(`The verification key beside ${zkey} isn't its own.`);
    }
  } catch (error) {
    canceled?.throwIfAborted();
    if (timeout.aborted) throw unverified(`Verifying them took over ${TIMEOUT_HOURS} hours.`);
    throw isQuorateError(error, "USAGE_CEREMONY") ? unverified(error.message) : error;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

function listPoints(verificationKey: unknown): readonly unknown[] {
  const { alpha, beta, gamma, delta, signals } = parseVerificationKey(verificationKey);
  return [alpha, beta, gamma, delta, signals];
}

function unverified(reason: string): FatalError {
  return new FatalError(
    "ARTIFACTS_UNVERIFIED",
    `These proving keys failed verification, so they aren't used: proofs could expose people's records. ${reason}`,
    { docsPath: "operate/trusted-setup.md" },
  );
}
