import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Circuit } from "@quorate/receipt-check/internal/questions";
import { readConstraints, runSetupStep, type SetupSteps } from "./setup.ts";

type KeyVerifierOptions = {
  /** Path of the phase 1 file. */
  readonly phase1: string;
  /** A directory that only you can write to, which keeps the initial keys. */
  readonly cacheDir: string;
  readonly signal?: AbortSignal | undefined;
  /** Called before an initial key is computed, which can take minutes. */
  readonly onInitialize?: ((circuit: Circuit) => void) | undefined;
  /** Default: `runSetupStep`. */
  readonly runStep?: typeof runSetupStep | undefined;
};

/** Both calls throw what `runSetupStep` throws. */
type KeyVerifier = {
  /** The path of a circuit's key before any contribution. It's computed here, and never taken from others. */
  getInitialKey(circuit: Circuit): Promise<string>;
  /** Fails unless the proving key at this path follows from this version's circuit and the phase 1. */
  verify(circuit: Circuit, key: string): ReturnType<SetupSteps["verify"]>;
};

/** Verifies the proving keys of a trusted setup. It doesn't verify the phase 1 itself. */
export function createKeyVerifier(options: KeyVerifierOptions): KeyVerifier {
  const { phase1, cacheDir, signal, onInitialize, runStep = runSetupStep } = options;

  async function getInitialKey(circuit: Circuit): Promise<string> {
    const constraints = await readConstraints(circuit);
    const id = hash("sha256", hash("sha256", constraints) + hash("blake2b512", await readFile(phase1)));
    const path = join(cacheDir, `${id}.zkey`);
    if (existsSync(path)) return path;

    onInitialize?.(circuit);
    await mkdir(cacheDir, { recursive: true, mode: 0o700 });
    await runStep("initialize", { constraints, phase1, to: path }, signal);
    return path;
  }

  return {
    getInitialKey,
    verify: async (circuit, key) =>
      await runStep("verify", { initial: await getInitialKey(circuit), phase1, key }, signal),
  };
}
