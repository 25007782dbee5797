import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { FatalError, readJson } from "@quorate/core/internal";
import {
  CIRCUITS,
  type Circuit,
  parseVerificationKey,
  type VerificationKey,
  verificationKeyOf,
} from "@quorate/receipt-check/internal/questions";
import type { CircuitFiles } from "./messages.ts";

/** The artifacts of all circuits. */
export type CircuitArtifacts = Readonly<Record<Circuit, CircuitFiles>>;

/**
 * Locates the witness calculators and proving keys. It checks that the keys match this package's verification keys, or
 * those that a trusted setup wrote next to them.
 *
 * @param folder Contains `<circuit>.wasm`, `<circuit>.zkey` and, from a trusted setup, `<circuit>.json`. Default: this
 *   package's.
 * @throws FatalError `ARTIFACTS_MISSING`, `ARTIFACTS_STALE`, `VERIFICATION_KEY_INVALID`.
 */
export async function circuitArtifacts(folder?: string): Promise<CircuitArtifacts> {
  const from = folder ?? fileURLToPath(new URL("../../artifacts/", import.meta.url));
  const entries = await Promise.all(
    CIRCUITS.map(async (circuit) => [circuit, await findCircuitFiles(circuit, from)] as const),
  );
  return Object.fromEntries(entries) as CircuitArtifacts;
}

async function findCircuitFiles(circuit: Circuit, folder: string): Promise<CircuitFiles> {
  const files = { wasm: join(folder, `${circuit}.wasm`), zkey: join(folder, `${circuit}.zkey`) };
  let key: Uint8Array;
  try {
    [key] = await Promise.all([readFile(files.zkey), readFile(files.wasm)]);
  } catch (cause) {
    throw new FatalError(
      "ARTIFACTS_MISSING",
      `The proving key and witness calculator for ${circuit} aren't in ${folder}. ` +
        "Install the package again, or name their folder with artifactsDir.",
      { cause, docsPath: "integrate/sdk-steps.md#artifacts" },
    );
  }
  const published = await readPublished(join(folder, `${circuit}.json`));
  const { provingKeySha256 } = published ?? verificationKeyOf(circuit);
  if (createHash("sha256").update(key).digest("hex") !== provingKeySha256) {
    throw new FatalError(
      "ARTIFACTS_STALE",
      `The proving key ${files.zkey} doesn't belong to its verification key, so its proofs would be refused. ` +
        "Install the package again, or name the folder of the right one with artifactsDir.",
      { docsPath: "integrate/sdk-steps.md#artifacts" },
    );
  }
  return published === undefined ? files : { ...files, verificationKey: published };
}

/** Adds this package's verification key to each circuit that has none from a trusted setup. */
export function withVerificationKeys(artifacts: CircuitArtifacts): CircuitArtifacts {
  const entries = CIRCUITS.map((circuit) => [
    circuit,
    { verificationKey: toSnarkjsKey(verificationKeyOf(circuit)), ...artifacts[circuit] },
  ]);
  return Object.fromEntries(entries) as CircuitArtifacts;
}

/** Converts a verification key to snarkjs' format. */
function toSnarkjsKey({ alpha, beta, gamma, delta, signals }: VerificationKey): unknown {
  const one = (point: readonly bigint[]): readonly string[] => [...point.map(String), "1"];
  const two = (point: readonly (readonly bigint[])[]): unknown => [
    ...point.map((pair) => pair.map(String)),
    ["1", "0"],
  ];
  return {
    protocol: "groth16",
    curve: "bn128",
    nPublic: signals.length - 1,
    vk_alpha_1: one(alpha),
    vk_beta_2: two(beta),
    vk_gamma_2: two(gamma),
    vk_delta_2: two(delta),
    IC: signals.map(one),
  };
}

/** Reads the verification key that a trusted setup published, with its proving key's hash. */
async function readPublished(file: string): Promise<{ readonly provingKeySha256?: unknown } | undefined> {
  const text = await readFile(file, "utf8").catch(() => undefined);
  if (text === undefined) return undefined;
  let published: unknown;
  try {
    published = readJson(text);
  } catch {
    // Invalid JSON is reported below as an invalid key.
  }
  parseVerificationKey(published);
  return published as { readonly provingKeySha256?: unknown };
}
