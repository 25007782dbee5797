import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliDecompressSync } from "node:zlib";
import { FatalError } from "@quorate/core";
import type { Circuit } from "@quorate/receipt-check/internal/questions";

/** A contribution that a proving key records. Its name is self-reported. */
export type Contribution = { readonly name: string; readonly hash: string; readonly beacon?: string };

/** The steps of a Groth16 phase 2 ceremony. Keys and phase 1 files are given by their paths. */
export type SetupSteps = {
  /** Fails unless the file's powers are consistent, and follow from its contributions. */
  verifyPhase1(parameters: { phase1: string }): Promise<void>;
  /** Writes the key that has no contribution yet. */
  initialize(parameters: { constraints: Uint8Array; phase1: string; to: string }): Promise<void>;
  /** Adds a random secret, with `entropy` mixed in. */
  contribute(parameters: { from: string; to: string; name: string; entropy: Uint8Array }): Promise<Contribution>;
  /** Adds a public value, hashed 2^exponent times. */
  addBeacon(parameters: { from: string; to: string; beacon: string; exponent: number }): Promise<void>;
  /** Fails unless the key follows from the initial one. Contributions are listed oldest first. */
  verify(parameters: {
    initial: string;
    phase1: string;
    key: string;
  }): Promise<{ readonly contributions: readonly Contribution[]; readonly verificationKey: object }>;
};

/** The message to a step's process. */
export type SetupRequest = { readonly step: keyof SetupSteps; readonly parameters: object };
/** The message from it. */
export type SetupReply = { readonly result?: unknown; readonly failure?: string };

/** Reads a circuit's constraint system, as an `.r1cs` file. */
export async function readConstraints(circuit: Circuit): Promise<Uint8Array> {
  const folder = new URL("../../artifacts/", import.meta.url);
  return brotliDecompressSync(await readFile(new URL(`${circuit}.r1cs.br`, folder)));
}

/**
 * Runs one step of a trusted setup in its own process, and writes its key atomically. `quorate ceremony` is built on it.
 *
 * @throws FatalError `USAGE_CEREMONY`; an `AbortError`.
 */
export async function runSetupStep<Step extends keyof SetupSteps>(
  step: Step,
  parameters: Parameters<SetupSteps[Step]>[0],
  signal?: AbortSignal,
): Promise<Awaited<ReturnType<SetupSteps[Step]>>> {
  type Result = Awaited<ReturnType<SetupSteps[Step]>>;
  const { to } = parameters as { readonly to?: string };
  if (to === undefined) return (await runInChild({ step, parameters }, signal)) as Result;

  const draft = `${to}.${crypto.randomUUID()}.part`;
  await mkdir(dirname(to), { recursive: true });
  try {
    const result = await runInChild({ step, parameters: { ...parameters, to: draft } }, signal);
    await rename(draft, to);
    return result as Result;
  } finally {
    await rm(draft, { force: true });
  }
}

async function runInChild(request: SetupRequest, signal: AbortSignal | undefined): Promise<unknown> {
  const child = fork(fileURLToPath(new URL("./setup-child.ts", import.meta.url)), [], {
    env: {},
    execArgv: [],
    serialization: "advanced",
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    signal,
  });

  let reply: SetupReply = { failure: "its process ended early, maybe for lack of memory" };
  child.once("message", (message: SetupReply) => {
    reply = message;
  });
  child.send(request, () => {});
  await once(child, "close");

  if (reply.failure === undefined) return reply.result;
  const { key, from, phase1 } = request.parameters as Partial<Record<"key" | "from" | "phase1", string>>;
  throw new FatalError(
    "USAGE_CEREMONY",
    `${key ?? from ?? phase1} can't be used with this version's circuits: ${reply.failure.replace(/\.$/, "")}.`,
    { docsPath: "operate/trusted-setup.md" },
  );
}
