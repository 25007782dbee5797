// Scenarios in which the requester sets as little as possible.
import assert from "node:assert/strict";
import { cpSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { Wallet } from "ethers";
import { root } from "../../../scripts/lib/workspace.ts";
import type { Market } from "./market.ts";
import { PASSPHRASE, runJson } from "./member.ts";

export async function runAsNewcomer({ requesters: { newcomer } }: Market<"newcomer">): Promise<void> {
  rmSync(join(newcomer.home, "trust.json"));
  newcomer.write("analysis.py", "print(6 * 7)");
  newcomer.write("many.csv", ["n", ...Array(30).keys()].join("\n"));
  await newcomer.fail("job run analysis.py --yes", /TRUST_NOBODY.*trust founders/s);

  // `script` provides a terminal, and each answer waits for its question.
  const answer = (question: string): string =>
    `until grep -qs "${question}\\|_EXIT_CODE" screen.txt; do sleep 1; done; echo y`;
  const typing = `${answer("Trust them")}; ${answer("Open the job")}; ${answer("You paid")}`;
  const screen = await newcomer.shell(`(${typing}) | script -qefc "quorate job run analysis.py" screen.txt`);
  assert.match(screen, /Trust them.*likely pay 0\.[45]\d* USDC.*Open the job.*42\r\n.*You paid 0\.[45]\d* USDC/s);

  const batch = "job map analysis.py --each many.csv --per-job 1 --out capped --no-preview --yes";
  await newcomer.fail(batch, /BUDGET_TOO_LOW.*spends at most 10 USDC/s);
}

export async function runBackend({ user, requesters: { backend } }: Market<"backend">): Promise<void> {
  const keystore = readFileSync(join(backend.home, "keys", "me.json"), "utf8");
  const { privateKey } = await Wallet.fromEncryptedJson(keystore, PASSPHRASE);

  // test/integration/pack/sdk.test.ts installs these two with npm.
  const modules = join(user.folder, "node_modules");
  cpSync(user.installation, join(modules, "quorate"), { recursive: true, verbatimSymlinks: true });
  symlinkSync(join(root, "node_modules", "viem"), join(modules, "viem"));

  backend.write("backend.mjs", readFileSync(join(import.meta.dirname, "backend.mjs"), "utf8"));
  await backend.shell(`PRIVATE_KEY=${privateKey} node backend.mjs`);

  const { jobs } = await runJson(backend, "job list");
  const settled = jobs.filter(({ stage }: { stage: string }) => stage === "settled");
  assert.deepEqual([jobs.length, settled.length], [18, 10]);
}

export async function checkEarnings({ chain, providers }: Market): Promise<void> {
  for (const provider of providers) {
    const { weeks }: { weeks: { net: Record<string, string> }[] } = await runJson(provider, "provider earnings");
    const total = weeks.reduce((sum, { net }) => sum + BigInt(net[chain.token.address.toLowerCase()] ?? 0), 0n);
    assert.ok(total > 0n, `${provider.name} earned ${total}`);
  }
}
