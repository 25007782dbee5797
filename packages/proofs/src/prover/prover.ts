import { type ChildProcess, fork } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  checkOptions,
  FatalError,
  type OptionNames,
  type QuorateError,
  RetryableError,
  silentLogger,
} from "@quorate/core/internal";
import type { ProofWords, Signals } from "@quorate/receipt-check/internal/questions";
import { CIRCUITS, type Circuit } from "@quorate/receipt-check/internal/questions";
import { assertFieldElements, type CircuitInputs } from "../inputs.ts";
import { type CircuitArtifacts, withVerificationKeys } from "./artifacts.ts";
import type { ChildReply, ChildRequest, ChildSettings, ProofPoints } from "./messages.ts";
import { getKeyHash, type KeyOptions, loadVerifiedArtifacts } from "./verify-keys.ts";

/** A proof with its public signals. */
export type Proof = {
  readonly proof: ProofWords;
  readonly signals: Signals;
  /** Time to compute the witness. */
  readonly witnessMs: number;
  /** Time to generate the proof, without the witness. */
  readonly proveMs: number;
};

/** Options of {@link Prover.prove}. */
export type ProveOptions = {
  /** Cancels the proof, whether it's running or queued. */
  readonly signal?: AbortSignal | undefined;
  /** The expected public signals. Any others are an error. */
  readonly signals?: Signals | undefined;
};

/** Generates proofs one at a time, in FIFO order. */
export type Prover = {
  /** The SHA-256 hash of a circuit's proving key. */
  getKeyHash?(circuit: Circuit): string;
  /**
   * Generates and verifies a proof.
   *
   * @param inputs From `buildInputs`.
   * @throws FatalError `FIELD_OVERFLOW`, `WITNESS_REFUSED`, `PROOF_WRONG`, `PROVER_CLOSED`; RetryableError
   *   `PROVER_FAILED`, `PROVER_TIMEOUT`; the signal's reason.
   */
  prove(circuit: Circuit, inputs: CircuitInputs, options?: ProveOptions): Promise<Proof>;
  /**
   * Preloads calculators and keys, so that the first proof is as fast as later ones.
   *
   * @throws As {@link Prover.prove}.
   */
  warm(): Promise<void>;
  /** Cancels all queued and running proofs, and resolves once every process has exited. It's idempotent. */
  close(): Promise<void>;
};

/** Options of {@link createProver}. */
export type ProverOptions = KeyOptions & {
  /**
   * Absolute path of an external prover, called as `<path> <key> <witness> <proof> <public>`. Default: the built-in
   * prover.
   */
  readonly executable?: string | undefined;
  /** Timeout per proof. Default: 5 minutes. */
  readonly timeoutMs?: number | undefined;
};

type Task = {
  readonly request: ChildRequest;
  readonly settle: (result: { readonly reply: ChildReply } | { readonly error: unknown }) => void;
  /** How often the child process crashed on this task. */
  crashes: number;
};

const DEFAULT_TIMEOUT_MS = 300_000;
/** The child's heap limit. Keys and points are stored outside the heap. */
const HEAP_MIB = 512;

const PROVER_OPTIONS: OptionNames<ProverOptions> = {
  artifactsDir: true,
  cacheDir: true,
  phase1: true,
  signal: true,
  logger: true,
  executable: true,
  timeoutMs: true,
};

/**
 * Creates a prover that runs in a child process. The process starts with the first proof and stays loaded. It's killed
 * when a running proof is canceled, and never keeps an idle parent alive. If it crashes, the proof is retried once.
 *
 * @throws FatalError `ARTIFACTS_MISSING`, `ARTIFACTS_STALE`, `ARTIFACTS_UNVERIFIED`, `PHASE1_MISSING`.
 */
export async function createProver(options: ProverOptions = {}): Promise<Prover> {
  checkOptions("createProver", options, PROVER_OPTIONS);
  return await createProverWith(await loadVerifiedArtifacts(options), options);
}

/** Creates a prover for artifacts that are known to be safe. */
export async function createProverWith(artifacts: CircuitArtifacts, options: ProverOptions = {}): Promise<Prover> {
  const { executable, timeoutMs = DEFAULT_TIMEOUT_MS, logger = silentLogger } = options;
  const files = withVerificationKeys(artifacts);
  const scratch = executable === undefined ? undefined : await mkdtemp(join(tmpdir(), "quorate-prove-"));
  const settings: ChildSettings = {
    kind: "settings",
    files,
    executable: executable === undefined || scratch === undefined ? undefined : { path: executable, scratch },
  };
  const waiting: Task[] = [];
  let running: Task | undefined;
  let child: ChildProcess | undefined;
  let closed = false;
  /** Kills the running proof. The caller settles its task. */
  let stopRunning: () => void = () => {};
  let nextId = 0;
  /** Children that were killed but haven't exited yet. */
  const ending = new Set<Promise<void>>();

  /** An idle child must not keep the parent alive, a working one must. */
  const hold = (held: ChildProcess, busy: boolean): void => {
    const change = busy ? "ref" : "unref";
    held[change]();
    held.channel?.[change]();
    (held.stderr as unknown as { ref(): void; unref(): void } | null)?.[change]();
  };

  /** Kills a child and its descendants. */
  const end = (victim: ChildProcess): void => {
    if (child === victim) child = undefined;
    if (victim.exitCode !== null || victim.signalCode !== null || victim.pid === undefined) return;
    const gone = new Promise<void>((resolve) => victim.once("close", () => resolve())).finally(() =>
      ending.delete(gone),
    );
    ending.add(gone);
    // An idle child is unref'ed. Ref it, so that the event loop stays alive until it exits.
    hold(victim, true);
    try {
      process.kill(-victim.pid, "SIGKILL");
    } catch {
      victim.kill("SIGKILL");
    }
  };

  const start = (): ChildProcess => {
    const started = fork(fileURLToPath(new URL("./child.ts", import.meta.url)), [], {
      // Use a new process group, so that an external prover is killed with it. Windows has no groups, and would open a
      // console.
      detached: process.platform !== "win32",
      env: {},
      execArgv: [`--max-old-space-size=${HEAP_MIB}`],
      serialization: "advanced",
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    started.stderr?.on("data", (chunk: Buffer) => {
      logger.debug("the prover says", { text: chunk.toString().slice(0, 1000) });
    });
    started.on("error", (error) => logger.warn("the prover's process", { error: error.message }));
    // This applies to an idle child too, since the next proof then needs a new one.
    started.once("exit", () => {
      if (child === started) child = undefined;
    });
    started.send(settings, () => {});
    return started;
  };

  const runNext = (): void => {
    if (running !== undefined || closed) return;
    const task = waiting.shift();
    if (task === undefined) return;
    running = task;
    child ??= start();
    const busy = child;
    const timer = setTimeout(() => {
      end(busy);
      finish({
        error: new RetryableError("PROVER_TIMEOUT", `The proof took longer than ${timeoutMs} ms and was stopped.`),
      });
    }, timeoutMs);
    const onMessage = (reply: ChildReply): void => {
      if (reply.id === task.request.id) finish({ reply });
    };
    const onGone = (): void => {
      task.crashes++;
      if (task.crashes > 1) {
        finish({
          error: new RetryableError(
            "PROVER_FAILED",
            "The prover crashed twice on the same proof. Check that the machine has enough memory, then try again.",
          ),
        });
        return;
      }
      logger.warn("the prover's process died, trying again", { circuit: task.request.circuit });
      waiting.unshift(task);
      release();
      runNext();
    };
    const release = (): void => {
      clearTimeout(timer);
      busy.off("message", onMessage);
      busy.off("close", onGone);
      hold(busy, false);
      running = undefined;
    };
    const finish = (result: Parameters<Task["settle"]>[0]): void => {
      release();
      task.settle(result);
      runNext();
    };
    stopRunning = () => {
      end(busy);
      release();
      runNext();
    };
    hold(busy, true);
    busy.on("message", onMessage);
    busy.once("close", onGone);
    busy.send(task.request, () => {});
  };
  const submit = (request: ChildRequest, signal?: AbortSignal): Promise<ChildReply> => {
    if (closed) return Promise.reject(proverClosed());
    signal?.throwIfAborted();
    return new Promise<ChildReply>((resolve, reject) => {
      const task: Task = {
        request,
        crashes: 0,
        settle: (result) => {
          signal?.removeEventListener("abort", onAbort);
          if ("reply" in result) resolve(result.reply);
          else reject(result.error);
        },
      };
      const onAbort = (): void => {
        const place = waiting.indexOf(task);
        if (place >= 0) waiting.splice(place, 1);
        task.settle({ error: signal?.reason });
        if (running === task) stopRunning();
      };
      signal?.addEventListener("abort", onAbort, { once: true });
      waiting.push(task);
      runNext();
    });
  };

  return {
    getKeyHash: (circuit) => getKeyHash(circuit, artifacts),
    prove: async (circuit, inputs, options = {}) => {
      checkOptions("prove", options, { signal: true, signals: true });
      const { signal, signals: expected } = options;
      // The calculator silently reduces values that are too large.
      assertFieldElements(inputs);
      const reply = await submit({ kind: "prove", id: nextId++, circuit, inputs }, signal);
      if (reply.kind !== "proof") throw toError(reply);
      const signals = reply.signals.map(BigInt) as unknown as Signals;
      if (expected?.some((value, n) => value !== signals[n]) === true) {
        throw new FatalError("PROOF_WRONG", "The proof doesn't match the query, so it isn't used.");
      }
      return { proof: toProofWords(reply.points), signals, witnessMs: reply.witnessMs, proveMs: reply.proveMs };
    },
    warm: async () => {
      for (const circuit of CIRCUITS) {
        const reply = await submit({ kind: "warm", id: nextId++, circuit });
        if (reply.kind !== "warm") throw toError(reply);
      }
    },
    close: async () => {
      closed = true;
      const tasks = running === undefined ? waiting.splice(0) : [running, ...waiting.splice(0)];
      if (running !== undefined) stopRunning();
      if (child !== undefined) end(child);
      for (const task of tasks) task.settle({ error: proverClosed() });
      await Promise.all(ending);
      if (scratch !== undefined) await rm(scratch, { recursive: true, force: true });
    },
  };
}

function toProofWords({ a, b, c }: ProofPoints): ProofWords {
  const [ax, ay, [bx, by], cx, cy] = [a[0], a[1], b, c[0], c[1]];
  // The contracts take the imaginary part first.
  const words = [ax, ay, bx?.[1], bx?.[0], by?.[1], by?.[0], cx, cy].map((word) => BigInt(word ?? ""));
  return words as unknown as ProofWords;
}

function toError(reply: ChildReply): QuorateError {
  if (reply.kind !== "failed") return new RetryableError("PROVER_FAILED", "The prover gave an unexpected response.");
  switch (reply.stage) {
    case "witness":
      return new FatalError(
        "WITNESS_REFUSED",
        `The circuit refuses the inputs (${reply.message}). Build them with buildInputs, which names the broken rule.`,
        { docsPath: "protocol/circuits.md#statement" },
      );
    case "proof":
      return new FatalError("PROOF_WRONG", "The proof does not verify and is not used. Check the external prover.");
    case "prover":
      return new RetryableError("PROVER_FAILED", `The prover failed: ${reply.message}.`);
    default:
      return reply.stage satisfies never;
  }
}

function proverClosed(): FatalError {
  return new FatalError("PROVER_CLOSED", "The prover was shut down before it made this proof.");
}
