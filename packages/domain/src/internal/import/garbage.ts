import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Forces a full garbage collection. Ciphers and hashes survive V8's minor collections, and on a large machine it
 * postpones the major one until they take hundreds of megabytes.
 */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
}
