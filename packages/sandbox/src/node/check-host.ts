import type { Engine, Package } from "@quorate/core";
import { newestEngine } from "../internal/engines.ts";
import { type Isolation, unavailable } from "./isolation.ts";
import { type HostLimits, runIsolated } from "./run-isolated.ts";

/** Stores the square roots of a vector: needs the instructions that old processors lack. */
const VECTORS =
  "AGFzbQEAAAABBAFgAAADAgEABQMBAAEHEwIGbWVtb3J5AgAGX3N0YXJ0AAAKHwEdAEEA/QwAAAAAAAAAQAAAAAAAAAhA/e8B/QsEAAs=";
/** Goes as deep as programs can, which needs more stack than a process usually has. */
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
 * Finds out by a run of each engine whether this host gives the answers that all hosts give. An agent does this before
 * it offers anything: on a host that cannot, every job would end in a report.
 *
 * @param options Mode, and the largest limits of a job that the host is to run.
 * @throws FatalError `ISOLATION_UNAVAILABLE` naming what is missing.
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
        throw unavailable(isolation, `this machine gives another answer than all others (${engine.name})`);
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
