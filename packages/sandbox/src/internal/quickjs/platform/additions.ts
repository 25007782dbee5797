import type { Bridge } from "./bridge.ts";
import { addLanguages } from "./languages.ts";

/**
 * What the newest engine has beyond `install`, whose every byte counts for the answers of the engine before.
 *
 * @param bridge Of the prelude.
 * @returns Ends the program with the code that it left in `process.exitCode`, if that isn't 0.
 */
export function extend(bridge: Pick<Bridge, "ask" | "bytesOf" | "quorate">): () => void {
  addLanguages(bridge);
  const own = (globalThis as unknown as { process: { exitCode?: unknown; exit(code?: unknown): void } }).process;
  const { exit } = bridge.quorate;
  own.exit = (code = own.exitCode) => exit(code);
  return () => {
    if (own.exitCode) exit(own.exitCode);
  };
}
