// Generates the proofs that query market tests and benchmarks send on chain, so that they need no prover.
import type { CircuitInputs } from "@quorate/proofs/internal";
import { createProver } from "@quorate/proofs/node";
import { keepFiles, prettyJson, readOptions } from "../scripts/lib/check.ts";
import { scenarioQuestions } from "./integration/queries/support/scenario.ts";

const FILE = "test/vectors/proofs.json";
const USAGE = `usage: node test/write-proofs.ts --write

Writes ${FILE}: a new proof of every question of the scenario, under the keys for development. The tests of queries tell when that is
necessary.`;

if (readOptions(USAGE, { write: { type: "boolean" } }).write !== true) {
  console.error(USAGE);
  process.exit(64);
}
const prover = await createProver();
try {
  const questions = [];
  for (const { name, circuit, opening, example } of scenarioQuestions()) {
    const { proof, signals } = await prover.prove(circuit, example.inputs as CircuitInputs);
    questions.push({ name, circuit, answer: example.answer === 1n, opening, signals, proof });
  }
  const about = "Proofs under the keys for development; node test/write-proofs.ts --write";
  keepFiles({ [FILE]: prettyJson({ about, questions }) }, true);
} finally {
  await prover.close();
}
