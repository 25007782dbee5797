import assert from "node:assert/strict";
import { utf8 } from "@quorate/core/internal";
import { newestEngine, type RunResult, runPackage } from "@quorate/sandbox/internal";
import { chooseRuntime, interpretedBy, loadRuntime } from "../index.ts";

const engine = newestEngine("wasi-p1");
const limits = { fuel: 20_000_000_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 20, wallTimeMs: 60_000 };

type Options = {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
};
type Scripts = Readonly<
  Record<"output" | "diagnostics" | "failure", (script: string, options?: Options) => Promise<string>>
> & { readonly run: (script: string, options?: Options) => Promise<RunResult> };

/**
 * Creates a function that runs scripts as a job would.
 *
 * @param program The script's file name.
 */
export function createScriptRunner(program: string, runtimeName?: string): Scripts {
  const run = async (script: string, { args = [], env = {}, files = {} }: Options = {}): Promise<RunResult> => {
    const contents = new Map(
      Object.entries({ [program]: script, ...files }).map(([name, data]) => [
        name,
        typeof data === "string" ? utf8(data) : data,
      ]),
    );
    const runtime = await loadRuntime(chooseRuntime(program, contents, runtimeName)?.name ?? "");
    const manifest = { version: 1, engine, program, args, env: { PLACE: "Łódź", ...env }, limits } as const;
    return await runPackage(interpretedBy(runtime, { manifest, files: contents }));
  };
  return {
    run,
    async output(script, options) {
      const result = await run(script, options);
      assert.equal(result.kind, "ok", result.kind === "report" ? result.detail : result.diagnostics);
      return new TextDecoder().decode((result as Extract<RunResult, { kind: "ok" }>).output);
    },
    async diagnostics(script, options) {
      const result = await run(script, options);
      assert.ok(result.kind === "ok", JSON.stringify(result));
      return result.diagnostics;
    },
    async failure(script, options) {
      const result = await run(script, options);
      assert.ok(result.kind === "failed" && result.exitCode === 1, JSON.stringify(result));
      return result.diagnostics;
    },
  };
}
