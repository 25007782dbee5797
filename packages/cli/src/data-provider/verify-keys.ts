import { isQuorateError, silentLogger } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { fetchPhase1 } from "../network/key-files.ts";

/**
 * Verifies proving keys before a prover has to, and downloads their phase 1 if it isn't beside them.
 *
 * @param cacheDir The prover's own, so that it needn't verify them again.
 * @param servers Where to look for the phase 1.
 * @throws FatalError `ARTIFACTS_UNVERIFIED`, `PHASE1_MISSING`
 */
export async function verifyProvingKeys(
  context: Pick<Context, "home" | "output" | "signal">,
  artifactsDir: string | undefined,
  cacheDir: string,
  servers: readonly string[],
): Promise<void> {
  if (artifactsDir === undefined) return;

  const { output, signal } = context;
  const { createProver } = await import("@quorate/proofs/node");
  const logger = { ...silentLogger, info: () => output.step("verifying the proving keys, which takes minutes, once") };
  const verify = async (phase1?: string): Promise<void> => {
    const prover = await createProver({ artifactsDir, cacheDir, phase1, signal, logger });
    await prover.close();
  };

  try {
    await verify();
  } catch (error) {
    if (!isQuorateError(error, "PHASE1_MISSING")) throw error;

    output.step("looking for the phase 1 file of the proving keys");
    const phase1 = await fetchPhase1(context, artifactsDir, servers);
    if (phase1 === undefined) throw error;
    await verify(phase1);
  }
}
