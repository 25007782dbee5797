import { existsSync, readFileSync } from "node:fs";
import type { SandboxPort } from "@quorate/agent/internal";
import { writeFileAtomicSync } from "@quorate/core/internal/node";

/**
 * Wraps a real sandbox so that its first results are wrong, like a broken or bribed machine. The agent itself is
 * unmodified.
 *
 * @param runs - How many runs to corrupt.
 * @param counterFile - Persists the count across restarts.
 */
export function corruptSandbox(sandbox: SandboxPort, runs: number, counterFile: string): SandboxPort {
  return {
    supports: (requirements) => sandbox.supports(requirements),
    async run(pkg, options) {
      const result = await sandbox.run(pkg, options);
      const corrupted = existsSync(counterFile) ? Number(readFileSync(counterFile, "utf8")) : 0;
      if (result.kind !== "ok" || corrupted >= runs) return result;
      writeFileAtomicSync(counterFile, String(corrupted + 1));
      const output = Uint8Array.from(result.output);
      if (output.length > 0) output[output.length - 1] = (output.at(-1) as number) ^ 1;
      return { ...result, output };
    },
  };
}
