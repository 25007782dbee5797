import type { Engine, Package } from "@quorate/core/internal";
import { newestEngine } from "../internal/engines.ts";
import { type Isolation, unavailable } from "./isolation.ts";
import { type HostLimits, runIsolated } from "./run-isolated.ts";

/** Computes a vector's square roots, which needs instructions that old processors lack. */
const VECTORS =
  "AGFzbQEAAAABBAFgAAADAgEABQMBAAEHEwIGbWVtb3J5AgAGX3N0YXJ0AAAKHwEdAEEA/QwAAAAAAAAAQAAAAAAAAAhA/e8B/QsEAAs=";
/** Recurses as deeply as programs can, which needs more than the default stack. */
const DEPTH =
  "let depth = 0; const f = () => { depth += 1; f(); }; try { f(); } catch {} export default [depth, Math.sin(1e10)];";

const probes = [
  {
    engine: newestEngine("wasi-p1"),
    program: Uint8Array.from(atob(VECTORS), (letter) => letter.charCodeAt(0)),
    output: "",
  },
  // In later versions the depth depends on the memory limit.
  {
    engine: { name: "quickjs", version: "0.32.0+5" } satisfies Engine,
    program: new TextEncoder().encode(DEPTH),
    output: "[8376,-0.4875060250875107]\n",
  },
];

/**
 * Runs each engine once to check that this host gives the expected answers. An agent does this before making offers,
 * since every job would otherwise end in a report.
 *
 * @param options The isolation mode, and the largest job limits that the host should support.
 * @throws FatalError `ISOLATION_UNAVAILABLE`, naming what is missing.
 */
export async function checkHost({
  isolation,
  limits,
}: {
  readonly isolation: Isolation;
  readonly limits?: Partial<HostLimits>;
}): Promise<void> {
  await Promise.all(
    probes.map(async ({ engine, program, output }) => {
      const result = await runIsolated(probe(engine, program, limits), { isolation });
      if (result.kind === "report") throw unavailable(isolation, result.detail.replace(/\.$/, ""));
      if (result.kind === "failed" || new TextDecoder().decode(result.output) !== output)
        throw unavailable(isolation, `this machine computes a different answer from the expected one (${engine.name})`);
    }),
  );
}

function probe(engine: Engine, program: Uint8Array, limits: Partial<HostLimits> = {}): Package {
  const least = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
  return {
    manifest: { version: 1, engine, program: "probe", args: [], env: {}, limits: { ...least, ...limits } },
    files: new Map([["probe", program]]),
  };
}
