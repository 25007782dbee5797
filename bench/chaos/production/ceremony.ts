// Plays docs/operate/trusted-setup.md on the real circuits, with a phase 1 made here.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { digestOf, repositoryFiles } from "../../../scripts/lib/files.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import type { User } from "../../../test/e2e/support/user.ts";
import { buildOnce } from "../../../test/integration/pack/packed.ts";

/** `megabytes` is the peak resident memory of the step's largest process. */
export type StepCost = { step: string; seconds: number; cpuSeconds: number; megabytes: number };

const CONTRIBUTORS = ["Fennel Farm", "Sorrel Street", "Tansy Trust"];

const POWER = "14";
const TIME_FORMAT = "cost %e %U %S %M";
const TIMEOUT_MS = 3_600_000;

/**
 * Returns the folder of the party that checked the ceremony, with `ceremony` and its state folder. It's kept until the
 * circuits or the ceremony's commands change.
 */
export async function holdCeremonyOnce(user: User): Promise<{ folder: string; costs: readonly StepCost[] }> {
  const phase1 = await buildOnce("production-phase1", makePhase1, POWER);
  const sources = repositoryFiles().filter((file) =>
    /^(circuits\/keys|packages\/(cli|proofs)\/src\/.*ceremony)/.test(file),
  );
  const kept = await buildOnce("production-ceremony", (to) => holdCeremony(user, phase1, to), digestOf(sources));

  const costs = [phase1, kept].flatMap((folder) => JSON.parse(readFileSync(join(folder, "costs.json"), "utf8")));
  return { folder: join(kept, "checker"), costs };
}

async function makePhase1(folder: string): Promise<void> {
  const snarkjs = [process.execPath, join(root, "node_modules/snarkjs/build/cli.cjs"), "powersoftau"];
  const steps = [
    ["new", "bn128", POWER, "empty.ptau"],
    ["contribute", "empty.ptau", "secret.ptau", `--entropy=${randomBytes(32).toString("hex")}`],
    ["prepare", "phase2", "secret.ptau", "phase1.ptau"],
  ];
  mkdirSync(folder, { recursive: true });

  const costs: StepCost[] = [];
  for (const step of steps) {
    const { stderr } = await promisify(execFile)("time", ["-f", TIME_FORMAT, ...snarkjs, ...step], { cwd: folder });
    costs.push(readCost(`phase 1: ${step[0]}`, stderr));
  }
  writeFileSync(join(folder, "costs.json"), JSON.stringify(costs));
}

async function holdCeremony(user: User, phase1: string, destination: string): Promise<void> {
  const cwd = join(user.folder, "contributors");
  const file = join(cwd, "phase1.ptau");
  cpSync(join(phase1, "phase1.ptau"), file);
  const hash = createHash("blake2b512").update(readFileSync(file)).digest("hex");

  const costs: StepCost[] = [];
  async function run(step: string, home: string, line: string) {
    const timed = `command time -f "${TIME_FORMAT}" quorate ceremony ${line} --home ${home} --json`;
    const { code, stdout, stderr } = await user.shell(timed, { cwd, timeoutMs: TIMEOUT_MS });
    assert.equal(code, 0, stderr);
    costs.push(readCost(step, stderr));
    return JSON.parse(stdout);
  }

  // Contributors share a state folder, which saves computing the same initial keys. The checker computes its own.
  const published: Record<string, unknown>[] = [];
  for (const [index, name] of CONTRIBUTORS.entries()) {
    const start = index === 0 ? `--phase1 phase1.ptau --hash ${hash}` : "";
    const { added } = await run(`contribution ${index + 1}`, "shared", `contribute ceremony --name "${name}" ${start}`);
    published.push(added);
  }

  const beacon = randomBytes(32).toString("hex");
  await run("close", "shared", `close ceremony --beacon ${beacon}`);

  const { circuits } = await run("check", ".quorate", "check ceremony");
  for (const { circuit, contributions } of circuits) {
    const expected = published.map((added) => added[circuit]);
    assert.deepEqual([contributions.slice(0, -1), contributions.at(-1).beacon], [expected, beacon]);
  }

  for (const name of ["ceremony", ".quorate"])
    cpSync(join(cwd, name), join(destination, "checker", name), { recursive: true });
  writeFileSync(join(destination, "costs.json"), JSON.stringify(costs));
}

function readCost(step: string, printed: string): StepCost {
  const match = /^cost (\S+) (\S+) (\S+) (\d+)$/m.exec(printed) ?? assert.fail(printed);
  const [, seconds = 0, user = 0, system = 0, kibibytes = 0] = match.map(Number);
  return {
    step,
    seconds: Math.round(seconds),
    cpuSeconds: Math.round(user + system),
    megabytes: Math.round((kibibytes * 1_024) / 1e6),
  };
}
