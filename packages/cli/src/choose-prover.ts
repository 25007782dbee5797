import { resolve } from "node:path";
import { FatalError, isQuorateError } from "@quorate/core";
import type { Context } from "./context.ts";

/** Who proves for a data provider, as its settings have it. */
export type ProverSettings = { readonly executable?: string; readonly artifactsDir?: string };

/**
 * Changes who proves. Another program has to prove a sample first, since a prover that fails costs bonds.
 *
 * @param context - Of the command.
 * @param known - What the settings say so far.
 * @param said - `--prover`: a path, or `built-in`.
 * @throws FatalError `USAGE_PROVER`
 */
export async function chooseProver(
  { output, signal }: Pick<Context, "output" | "signal">,
  known: ProverSettings | undefined,
  said: string | undefined,
): Promise<ProverSettings | undefined> {
  const { executable: before, ...others } = known ?? {};
  if (said === "built-in") return others;
  const executable = said === undefined ? before : resolve(said);
  if (executable === undefined) return known;
  const { createProver, proveSample } = await import("@quorate/proofs/node");
  const prover = await createProver({ ...others, executable, timeoutMs: 60_000 });
  try {
    output.progress(`trying ${executable}`);
    const { proveMs } = await proveSample(prover, signal);
    output.step(`${executable} made a valid proof in ${(proveMs / 1_000).toFixed(1)} s`);
    return { ...others, executable };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    throw new FatalError(
      "USAGE_PROVER",
      `${executable} didn't prove a sample. ${error.message} Your settings stay as they are. Give the path of rapidsnark's prover after --prover, or use --prover built-in.`,
      { cause: error },
    );
  } finally {
    await prover.close();
  }
}
