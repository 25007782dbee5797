import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Contribution, readConstraints, runSetupStep } from "@quorate/proofs/node";
import type { Circuit } from "@quorate/receipt-check/questions";
import type { Context } from "../framework/context.ts";
import { getPhase1Path } from "./folder.ts";
import { identifyPhase1 } from "./phase1.ts";
import { sha256 } from "./transcript.ts";

/** A ceremony needs no network and no account. */
export type CeremonyContext = Pick<Context, "home" | "output" | "signal">;

/** A proving key that follows from its circuit, the phase 1 and its contributions. */
export type VerifiedKey = {
  readonly circuit: Circuit;
  readonly path: string;
  readonly contributions: readonly Contribution[];
  readonly verificationKey: object;
};

/** The path of a circuit's key before any contribution. It's computed once per home, and never taken from others. */
export async function getInitialKey(context: CeremonyContext, folder: string, circuit: Circuit): Promise<string> {
  const constraints = await readConstraints(circuit);
  const id = sha256(sha256(constraints) + identifyPhase1(folder).blake2b);
  const path = join(context.home, "cache", "initial-keys", `${id}.zkey`);
  if (existsSync(path)) return path;

  context.output.step(`computing the initial key of ${circuit}, which can take a few minutes`);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const phase1 = getPhase1Path(folder);
  await writeKey(path, (to) => runSetupStep("initialize", { constraints, phase1, to }, context.signal));
  return path;
}

/**
 * Verifies a proving key against this version's circuit.
 *
 * @throws FatalError `USAGE_CEREMONY`
 */
export async function verifyKey(
  context: CeremonyContext,
  folder: string,
  circuit: Circuit,
  path: string,
): Promise<VerifiedKey> {
  const initial = await getInitialKey(context, folder, circuit);

  context.output.step(`verifying ${path}`);
  const found = await runSetupStep("verify", { initial, phase1: getPhase1Path(folder), key: path }, context.signal);
  return { circuit, path, ...found };
}

/** Lets a step write a key atomically. */
export async function writeKey<Result>(path: string, write: (to: string) => Promise<Result>): Promise<Result> {
  const draft = `${path}.${crypto.randomUUID()}.part`;
  mkdirSync(dirname(path), { recursive: true });
  try {
    const result = await write(draft);
    renameSync(draft, path);
    return result;
  } finally {
    rmSync(draft, { force: true });
  }
}
