import { resolve } from "node:path";
import { FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { readCeremony } from "../network/ceremony.ts";
import { findKeyFolder } from "../network/key-files.ts";
import { loadQueries } from "../query/queries.ts";
import { ask } from "../server/guided-setup.ts";
import { isLocal } from "../state/config.ts";

/** The prover section of a data provider's settings. */
export type ProverSettings = { readonly executable?: string; readonly artifactsDir?: string };

/**
 * Applies `--prover`, a path or `built-in`. An external prover must prove a sample first, because a failed proof costs
 * a bond.
 *
 * @throws FatalError `USAGE_PROVER`
 */
export async function chooseProver(
  { output, signal }: Pick<Context, "output" | "signal">,
  known: ProverSettings | undefined,
  typed: string | undefined,
): Promise<ProverSettings | undefined> {
  const { executable: before, ...others } = known ?? {};
  if (typed === "built-in") return others;
  const executable = typed === undefined ? before : resolve(typed);
  if (executable === undefined) return known;

  const { createProver, proveSample } = await import("@quorate/proofs/internal/node");
  const prover = await createProver({ executable, timeoutMs: 60_000 });
  try {
    output.progress(`trying ${executable}`);
    const { proveMs } = await proveSample(prover, signal);
    output.step(`${executable} made a valid proof in ${(proveMs / 1_000).toFixed(1)} s`);
    return { ...others, executable };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    throw new FatalError(
      "USAGE_PROVER",
      `${executable} didn't prove a sample. ${error.message} Your settings stay as they are. ` +
        "Give the path of rapidsnark's prover after --prover, or use --prover built-in.",
      { cause: error },
    );
  } finally {
    await prover.close();
  }
}

/**
 * Applies `--ceremony`. The proving keys must match the offered verifiers, or every query would cost a bond.
 *
 * @throws FatalError `USAGE_CEREMONY`, `ARTIFACTS_MISSING`, `ARTIFACTS_STALE`
 */
export async function chooseKeys(
  context: Context,
  known: ProverSettings | undefined,
  typed: string | undefined,
  codeHashes: readonly Hex[],
): Promise<ProverSettings | undefined> {
  // Local markets use the development keys, and an operator who sets verifiers by hand also sets the keys.
  if (typed === undefined && context.network().network.verifierAddresses === undefined) {
    if (known?.artifactsDir === undefined && !isLocal(context.network().network))
      context.output.warn("Before you start, name the keys of your verifiers with --ceremony, or you'll lose bonds.");
    return known;
  }

  const { proofs } = await loadQueries();
  const shipped = Object.values(proofs.developmentVerifiers).map(([current]) => current);
  if (typed === undefined && codeHashes.every((hash) => shipped.includes(hash))) {
    if (known === undefined || codeHashes.length === 0) return known;
    const { artifactsDir: _, ...others } = known;
    return others;
  }

  const current = Object.values(context.network().network.verifiers ?? {}).map((hashes) => hashes.at(-1));
  const isCurrent = codeHashes.every((hash) => current.includes(hash));
  const path =
    typed ??
    (isCurrent ? findKeyFolder(context) : undefined) ??
    known?.artifactsDir ??
    findKeyFolder(context) ??
    (await ask(context, "Folder of the market's key ceremony", "--ceremony"));
  const { folder, verifiers } = await readCeremony(path);
  if (!codeHashes.every((hash) => verifiers.some(({ codeHash }) => codeHash === hash))) {
    throw new FatalError(
      "USAGE_CEREMONY",
      `The verifiers aren't from the ceremony in ${path}, so they'd refuse your proofs. ` +
        "Get the right folder from whoever deployed them, and name it with --ceremony.",
    );
  }
  await (await import("@quorate/proofs/internal/node")).circuitArtifacts(folder);
  return { ...known, artifactsDir: folder };
}
