// The leader is killed, frozen and cut off at every step of its journal, and a standby finishes its jobs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { startPostgres } from "@quorate/testkit";
import { failureModes } from "../../../test/integration/agent/machines.ts";
import { hasPassedAll } from "../test-report.ts";

const TESTS = join(import.meta.dirname, "../../../test/integration/agent/kill.test.ts");

/**
 * Runs the agent crash scenarios with two agents, once per failure mode. Returns whether they passed.
 *
 * @param pattern - Selects tests by name. Defaults to all.
 */
export async function runStandbyTrial(
  only: readonly string[] = failureModes,
  pattern?: string,
): Promise<Readonly<Record<string, boolean>>> {
  const unknown = only.find((name) => !failureModes.some((mode) => mode === name));
  if (unknown !== undefined) throw new Error(`There is no failure mode "${unknown}". Use ${failureModes.join(", ")}.`);

  await using postgres = await startPostgres();
  const held: Record<string, boolean> = {};
  for (const mishap of failureModes.filter((name) => only.includes(name))) {
    const env = { ...process.env, STANDBY_DATABASE: postgres.url, STANDBY_MISHAP: mishap };
    held[mishap] = await (pattern === undefined ? runAllTests(env) : runMatchingTests(env, pattern));
  }
  return held;
}

async function runAllTests(env: NodeJS.ProcessEnv): Promise<boolean> {
  const [code] = await once(spawn(process.execPath, [TESTS], { env, stdio: ["ignore", 2, 2] }), "exit");
  return code === 0;
}

/** Fails if no test matches, as after a rename. */
async function runMatchingTests(env: NodeJS.ProcessEnv, pattern: string): Promise<boolean> {
  const argv = ["--test-reporter=spec", `--test-name-pattern=${pattern}`, TESTS];
  const child = spawn(process.execPath, argv, { env, stdio: ["ignore", "pipe", "inherit"] });
  const [report, [code]] = await Promise.all([text(child.stdout), once(child, "close")]);

  process.stderr.write(report);
  return code === 0 && hasPassedAll(report);
}
