import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Collects all garbage now. Ciphers and hashes outlive V8's quick collections, and on a large machine it puts off the
 * full one until they take hundreds of megabytes.
 */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
}
