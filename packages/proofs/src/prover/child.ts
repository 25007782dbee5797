/// <reference path="./snarkjs.d.ts" />
// The prover's child process. It keeps calculators, keys and the curve loaded, handles one request at a time, and exits
// with its parent. It's separate because snarkjs' workers keep their process alive. It imports only types from our
// other packages, which load slowly.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Circuit } from "@quorate/receipt-check/internal/questions";
import { type WitnessCalculator, WitnessCalculatorBuilder } from "circom_runtime";
import { groth16 } from "snarkjs";
import type { CircuitInputs } from "../inputs.ts";
import { type Curve, loadCurve } from "./curve.ts";
import { type Groth16Proof, type ProvingKey, proveGroth16, readProvingKey } from "./groth16.ts";
import type { ChildReply, ChildRequest, ChildSettings, ProofPoints } from "./messages.ts";

type LoadedCircuit = {
  calculator: WitnessCalculator | undefined;
  readonly wasm: Uint8Array;
  readonly curve: Curve;
  /** Undefined with an external prover. */
  readonly provingKey: ProvingKey | undefined;
  readonly verificationKey: unknown;
};
type ProofResult = { readonly proof: Groth16Proof; readonly publicSignals: readonly string[] };

let settings: ChildSettings | undefined;
const loadedCircuits = new Map<Circuit, LoadedCircuit>();

async function warmUp(circuit: Circuit): Promise<LoadedCircuit> {
  const known = loadedCircuits.get(circuit);
  if (known !== undefined) return known;
  const files = settings?.files[circuit];
  if (files === undefined) throw new Error(`no files are known of ${circuit}`);
  const [wasm, keyFile] = await Promise.all([
    readFile(files.wasm),
    settings?.executable === undefined ? readFile(files.zkey) : undefined,
  ]);
  const fresh: LoadedCircuit = {
    calculator: await createCalculator(wasm),
    wasm,
    curve: await loadCurve(),
    provingKey: keyFile === undefined ? undefined : readProvingKey(keyFile),
    verificationKey: files.verificationKey,
  };
  loadedCircuits.set(circuit, fresh);
  return fresh;
}

function createCalculator(wasm: Uint8Array): Promise<WitnessCalculator> {
  // Only circom 1 calculators use this memory. Those of circom 2 have their own.
  return WitnessCalculatorBuilder(wasm, { memorySize: 1 });
}

async function prove(id: number, circuit: Circuit, inputs: CircuitInputs): Promise<ChildReply> {
  const state = await warmUp(circuit);
  const start = performance.now();
  let witness: Uint8Array;
  try {
    state.calculator ??= await createCalculator(state.wasm);
    witness = await state.calculator.calculateWTNSBin(inputs, true);
  } catch (error) {
    // A calculator's state after an error is undocumented, so discard it.
    state.calculator = undefined;
    return { kind: "failed", id, stage: "witness", message: describeWitnessError(error) };
  }
  const between = performance.now();
  const { executable, files } = settings ?? {};
  const { proof, publicSignals } =
    state.provingKey !== undefined
      ? await proveGroth16(state.curve, state.provingKey, witness)
      : await proveExternally(executable, files?.[circuit].zkey ?? "", witness);
  const proveMs = performance.now() - between;
  if (!(await groth16.verify(state.verificationKey, publicSignals, proof))) {
    return { kind: "failed", id, stage: "proof", message: "the proof does not verify" };
  }
  const points: ProofPoints = { a: proof.pi_a, b: proof.pi_b, c: proof.pi_c };
  return { kind: "proof", id, points, signals: publicSignals, witnessMs: between - start, proveMs };
}

/** Runs `<executable> <key> <witness> <proof> <public>`, which is rapidsnark's command line. */
async function proveExternally(
  executable: ChildSettings["executable"],
  provingKey: string,
  witness: Uint8Array,
): Promise<ProofResult> {
  if (executable === undefined) throw new Error("there is neither a proving key nor an external prover");
  const { path, scratch } = executable;
  const [witnessFile = "", proofFile = "", publicFile = ""] = ["witness.wtns", "proof.json", "public.json"].map(
    (name) => join(scratch, name),
  );
  try {
    await writeFile(witnessFile, witness, { mode: 0o600 });
    const child = spawn(path, [provingKey, witnessFile, proofFile, publicFile], {
      stdio: ["ignore", "ignore", "inherit"],
      env: {},
    });
    const [code, signal] = (await once(child, "close")) as [number | null, string | null];
    if (code !== 0) throw new Error(`the external prover ended with ${code ?? signal}`);
    const [proof, publicSignals] = await Promise.all(
      [proofFile, publicFile].map(
        async (file) => JSON.parse((await readFile(file, "utf8")).replace(/\0+$/, "")) as unknown,
      ),
    );
    return { proof, publicSignals } as ProofResult;
  } finally {
    await Promise.all([witnessFile, proofFile, publicFile].map((file) => rm(file, { force: true })));
  }
}

/** Extracts the template whose constraint failed. The rest of the message could contain anything. */
function describeWitnessError(error: unknown): string {
  const message = error instanceof Error ? error.message : "";
  const line = /Error in template (\w+?)_\d+ line: (\d+)/.exec(message);
  return line === null ? (message.split("\n")[0] ?? "") : `template ${line[1]}, line ${line[2]}`;
}

async function handle(request: ChildRequest): Promise<ChildReply> {
  const { id, circuit } = request;
  try {
    if (request.kind === "prove") return await prove(id, circuit, request.inputs);
    await warmUp(circuit);
    return { kind: "warm", id };
  } catch (error) {
    return { kind: "failed", id, stage: "prover", message: error instanceof Error ? error.message : String(error) };
  }
}

// The parent sends one request at a time.
process.on("message", (message: ChildSettings | ChildRequest) => {
  if (message.kind === "settings") {
    settings = message;
    return;
  }
  void handle(message).then((reply) => process.send?.(reply));
});
process.once("disconnect", () => process.exit(0));
