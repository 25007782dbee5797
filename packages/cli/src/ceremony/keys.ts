import { join } from "node:path";
import { type Contribution, createKeyVerifier } from "@quorate/proofs/internal/node";
import type { Circuit } from "@quorate/receipt-check/internal/questions";
import type { Context } from "../framework/context.ts";
import { requirePhase1 } from "./phase1.ts";

/** A ceremony needs no network and no account. */
export type CeremonyContext = Pick<Context, "home" | "output" | "signal">;

/** A proving key that follows from its circuit, the phase 1 and its contributions. */
export type VerifiedKey = {
  readonly circuit: Circuit;
  readonly path: string;
  readonly contributions: readonly Contribution[];
  readonly verificationKey: object;
};

/** The path of a circuit's key before any contribution. */
export async function getInitialKey(context: CeremonyContext, folder: string, circuit: Circuit): Promise<string> {
  return await createVerifier(context, folder).getInitialKey(circuit);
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
  const verifier = createVerifier(context, folder);

  context.output.step(`verifying ${path}`);
  return { circuit, path, ...(await verifier.verify(circuit, path)) };
}

function createVerifier(
  { home, output, signal }: CeremonyContext,
  folder: string,
): ReturnType<typeof createKeyVerifier> {
  return createKeyVerifier({
    phase1: requirePhase1(folder),
    cacheDir: join(home, "cache", "initial-keys"),
    signal,
    onInitialize: (circuit) => output.step(`computing the initial key of ${circuit}, which can take a few minutes`),
  });
}
