// `npm run bench -- prover`: a proof's time and memory per circuit, with the built-in prover and optionally another.
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type BuiltInputs, buildInputs } from "@quorate/proofs";
import { circuitArtifacts, createProver } from "@quorate/proofs/internal/node";
import { buildProofParameters, CARD, NOW, TERMS } from "../packages/proofs/src/testing/fixture.ts";
import { isSmoke, pickSize, readBenchOptions } from "./lib/options.ts";
import { readResidentKb } from "./lib/resident-memory.ts";

const USAGE = "usage: npm run bench -- prover [--executable <rapidsnark>] [--json]";
const PROOFS = pickSize(9, 1);
const SAMPLE_INTERVAL_MS = 100;

type Figures = {
  /** The first proof, which also starts the prover and loads its key. */
  readonly firstMs: number;
  /** The median of the later ones, with witness and verification. */
  readonly totalMs: number;
  /** The median without witness and verification. */
  readonly proveMs: number;
  /** The prover's peak resident memory. It's sampled during the first and a last proof, which isn't timed. */
  readonly peakMb: number;
};

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** The most memory that this process's children hold while a task runs. */
async function samplePeakKb(task: Promise<unknown>): Promise<number> {
  const ended = task.then(() => true);
  let peakKb = 0;
  do {
    const childrenKb = (await readResidentKb(process.pid)) - process.memoryUsage.rss() / 1_024;
    peakKb = Math.max(peakKb, childrenKb);
  } while (!(await Promise.race([ended, sleep(SAMPLE_INTERVAL_MS, false)])));
  return peakKb;
}

async function measure({ circuit, inputs, signals }: BuiltInputs, executable?: string): Promise<Figures> {
  const prover = await createProver({ executable });
  const prove = async (): Promise<{ readonly totalMs: number; readonly proveMs: number }> => {
    const startedAt = performance.now();
    const { proveMs } = await prover.prove(circuit, inputs, { signals });
    return { totalMs: performance.now() - startedAt, proveMs };
  };

  const first = prove();
  const firstPeakKb = await samplePeakKb(first);
  const later = [];
  while (later.length < PROOFS) later.push(await prove());
  const lastPeakKb = isSmoke ? 0 : await samplePeakKb(prove());
  await prover.close();

  return {
    firstMs: Math.round((await first).totalMs),
    totalMs: Math.round(median(later.map(({ totalMs }) => totalMs))),
    proveMs: Math.round(median(later.map(({ proveMs }) => proveMs))),
    peakMb: Math.round(Math.max(firstPeakKb, lastPeakKb) / 1_024),
  };
}

const { json, executable } = readBenchOptions(USAGE, { json: { type: "boolean" }, executable: { type: "string" } });
const clause = { coefficients: { score: "1" }, atLeast: "700", weight: 1 };
const samples = [
  buildProofParameters(),
  buildProofParameters(
    { kind: "scorecard", scorecard: CARD, values: [12_000_000n, 500_000n, 720n, 0n, 0n, 0n, 0n, 0n], ...TERMS },
    { kind: "scorecard", scorecard: CARD, clauses: [clause], cutoff: 1, asOf: NOW },
  ),
].map(buildInputs);

const artifacts = await circuitArtifacts();
const circuits: Record<string, { readonly builtIn: Figures; readonly executable?: Figures; readonly keyMb: number }> =
  {};
for (const sample of samples) {
  circuits[sample.circuit] = {
    builtIn: await measure(sample),
    ...(executable !== undefined && { executable: await measure(sample, resolve(executable)) }),
    keyMb: Number((statSync(artifacts[sample.circuit].zkey).size / 2 ** 20).toFixed(1)),
  };
}

const basic = circuits["sealed-answer"];
const prover = { builtInMs: basic?.builtIn.proveMs, executableMs: basic?.executable?.proveMs, circuits };
console.log(JSON.stringify({ prover }, null, json ? undefined : 2));
