import type { Optimizer } from "../internal/engine.ts";

const EMPTY_MODULE = Uint8Array.of(0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00);

/** Controls the V8 of a process that runs one package, and was started with `--expose-gc` and `--v8-pool-size=1`. */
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

  waitForCompiler(timeoutMs) {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        resolve();
      };
      const timer = setTimeout(finish, timeoutMs);

      // The only background thread gets to this module once it has nothing left to optimize.
      WebAssembly.compile(EMPTY_MODULE).then(finish, finish);
    });
  },
};
