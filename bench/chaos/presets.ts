// Runs test/e2e/presets once per chain.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { chainOf, chains } from "@quorate/chain/internal";
import { root } from "../../scripts/lib/workspace.ts";
import { packOnce } from "../../test/integration/pack/packed.ts";
import { hasPassedAll } from "./test-report.ts";

/** One chain for each kind of timing that the smoke run leaves out. */
const DEFAULT_CHAINS = ["sepolia", "polygon-amoy", "gnosis", "base-sepolia", "arbitrum-sepolia"];
/** A market mostly waits for blocks. */
const CONCURRENCY = 2;

export type PresetTrial = { readonly chain: string; readonly passed: boolean; readonly seconds: number };

/** Exits with 2 if a chain has no preset. */
export async function runPresetTrials(
  only: readonly string[] | undefined,
  say: (line: string) => void,
): Promise<readonly PresetTrial[]> {
  const names = only ?? DEFAULT_CHAINS;
  const unknown = names.find((name) => chainOf(name) === undefined);
  if (unknown !== undefined) {
    console.error(`There's no preset "${unknown}". Choose from: ${chains.map(({ name }) => name).join(", ")}`);
    process.exit(2);
  }

  say(`Running a market in real time on ${names.join(", ")}. Each takes 5 to 20 minutes.`);
  if (!process.env.QUORATE_TEST_PACKAGE) await packOnce();

  const trials: PresetTrial[] = [];
  const queue = names.values();
  const work = async (): Promise<void> => {
    for (const chain of queue) trials.push(await runTrial(chain, say));
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return trials;
}

async function runTrial(chain: string, say: (line: string) => void): Promise<PresetTrial> {
  const startedAt = performance.now();
  const child = spawn(process.execPath, ["--test-reporter=spec", "test/e2e/presets/presets.test.ts"], {
    cwd: root,
    env: { ...process.env, QUORATE_TEST_PRESET: chain },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [report, [code]] = await Promise.all([text(child.stdout), once(child, "close")]);

  const passed = code === 0 && hasPassedAll(report);
  const seconds = Math.round((performance.now() - startedAt) / 1_000);
  say(passed ? `✔ ${chain}, ${seconds} s` : `✘ ${chain}, ${seconds} s\n${report}`);
  return { chain, passed, seconds };
}
