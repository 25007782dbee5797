import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { describe, it } from "node:test";
import { currentPrograms } from "../../../../scripts/lib/programs.ts";
import { papers, World } from "../testing/world.ts";
import type { DomainStep } from "./domain.ts";

const child = join(await currentPrograms(), "domain", "kill-child.js");

async function run(dataDir: string, step: string): Promise<{ signal: string | null; output: string }> {
  const agent = spawn(process.execPath, [child, dataDir, step], { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  agent.stdout.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  const [, signal] = (await once(agent, "exit")) as [number | null, string | null];
  return { signal, output };
}

/** Every point at which something new is persisted or published. */
const steps: readonly DomainStep[] = [
  "root-queued",
  "key-stored",
  "question-stored",
  "events-stored",
  "proof-made",
  "proof-stored",
];

describe("a killed agent", () => {
  it("answers exactly once and leaves nothing behind when killed at each step in turn", async () => {
    using world = new World();
    await world.init();
    const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
    const now = world.clock.now();
    const month = 30 * 86_400_000;
    await world.importCsv(
      `employee,income,from,until,budget\nE1,52000,${dayOf(now - month)},${dayOf(now + month)},3\n`,
    );
    const { code } = await world.register("E1", papers);
    await world.open();
    await world.speak("enrol", { code, nk: world.subject.nk, papers });
    world.close();
    for (const step of steps) {
      const killed = await run(world.dataDir, step);
      assert.equal(killed.signal, "SIGKILL", `${step}: ${killed.output}`);
    }
    const { signal, output } = await run(world.dataDir, "");
    assert.equal(signal, null, output);
    assert.deepEqual(JSON.parse(output), { chain: ["answered"], answered: 1, open: 0, uses: 1, left: 0 });
  });
});
