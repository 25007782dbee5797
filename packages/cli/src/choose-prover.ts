import { resolve } from "node:path";
import { FatalError, type Hex, isQuorateError } from "@quorate/core";
import { isLocal } from "./config.ts";
import type { Context } from "./context.ts";
import { ask } from "./guided.ts";
import { readCeremony } from "./network/ceremony.ts";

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

/**
 * Takes the proving keys of the ceremony that made the verifiers. With any others, each question would cost a bond.
 *
 * @param context - Of the command.
 * @param known - What the settings say so far.
 * @param said - `--ceremony`.
 * @param codeHashes - Of the verifiers that are offered.
 * @throws FatalError `USAGE_CEREMONY`, `ARTIFACTS_MISSING`, `ARTIFACTS_STALE`
 */
export async function chooseKeys(
  context: Context,
  known: ProverSettings | undefined,
  said: string | undefined,
  codeHashes: readonly Hex[],
): Promise<ProverSettings | undefined> {
  // Local markets prove with the keys for development, and who names verifiers by hand sets the keys too.
  if (said === undefined && context.network().network.verifierAddresses === undefined) {
    if (known?.artifactsDir === undefined && !isLocal(context.network().network))
      context.output.warn("Before you start, name the keys of your verifiers with --ceremony, or you'll lose bonds.");
    return known;
  }
  const path = said ?? known?.artifactsDir ?? (await ask(context, "Folder of the market's key ceremony", "--ceremony"));
  const { folder, verifiers } = await readCeremony(path);
  if (!codeHashes.every((hash) => verifiers.some(({ codeHash }) => codeHash === hash))) {
    throw new FatalError(
      "USAGE_CEREMONY",
      `The verifiers aren't from the ceremony in ${path}, so they'd refuse your proofs. Get the right folder from whoever deployed them, and name it with --ceremony.`,
    );
  }
  await (await import("@quorate/proofs/node")).circuitArtifacts(folder);
  return { ...known, artifactsDir: folder };
}
