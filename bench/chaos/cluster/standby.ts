// The leader is killed, frozen and cut off at every step of its journal, and a standby finishes its jobs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { startPostgres } from "@quorate/testkit";
import { failureModes } from "../../../test/integration/agent/machines.ts";

/** Runs the agent crash scenarios with two agents, once per failure mode. Returns whether they passed. */
export async function runStandbyTrial(
  only: readonly string[] = failureModes,
): Promise<Readonly<Record<string, boolean>>> {
  const unknown = only.find((name) => !failureModes.some((mode) => mode === name));
  if (unknown !== undefined) throw new Error(`There is no failure mode "${unknown}". Use ${failureModes.join(", ")}.`);

  await using postgres = await startPostgres();
  const stories = join(import.meta.dirname, "../../../test/integration/agent/kill.test.ts");
  const held: Record<string, boolean> = {};
  for (const mishap of failureModes.filter((name) => only.includes(name))) {
    const env = { ...process.env, STANDBY_DATABASE: postgres.url, STANDBY_MISHAP: mishap };
    const [code] = await once(spawn(process.execPath, [stories], { env, stdio: ["ignore", 2, 2] }), "exit");
    held[mishap] = code === 0;
  }
  return held;
}
