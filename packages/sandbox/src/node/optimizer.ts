import type { Optimizer } from "../internal/engine.ts";

const POLL_MS = 10;
const MAX_POLLS = 30;
/** CPU time per poll below which the compiler's thread counts as idle. */
const IDLE_MICROSECONDS = 1_000;

/** Controls the V8 of a process that runs one package, and was started with `--expose-gc`. */
export const optimizer: Optimizer = {
  collectGarbage() {
    // The first collection only queues the memory for sweeping.
    globalThis.gc?.();
    globalThis.gc?.();
  },

  skipBaseline() {
    // Loaded here, since short programs never need it.
    process.getBuiltinModule("node:v8").setFlagsFromString("--no-liftoff");
  },

  waitForCompiler() {
    const signal = new Int32Array(new SharedArrayBuffer(4));
    for (let poll = 0; poll < MAX_POLLS; poll += 1) {
      const before = process.cpuUsage();
      Atomics.wait(signal, 0, 0, POLL_MS);

      const { user, system } = process.cpuUsage(before);
      if (user + system < IDLE_MICROSECONDS) return;
    }
  },
};
