import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { SandboxPort } from "@quorate/agent/internal";
import { JobStatus, type Package, Verdict } from "@quorate/core/internal";
import { assertCode, buildManifest, buildRequest, testAddress, testHash, until } from "@quorate/testkit";
import { createPublicClient, http } from "viem";
import { corruptSandbox } from "./corrupt-sandbox.ts";
import { createDemoNarrator } from "./demo/brief-narrator.ts";
import { createNarrator, formatMoney } from "./demo/narrator.ts";
import { scenarios } from "./demo/scenarios.ts";
import { startLocalMarket } from "./market.ts";
import { getMoneyFlow, type ObservedJob, summarizeJob } from "./observer.ts";
import { siblingModule, startActor, waitForLine } from "./processes.ts";

const pkg: Package = { manifest: buildManifest(), files: new Map() };

function honestSandbox(output: string): SandboxPort {
  const usage = { fuel: 1, memoryBytes: 1, outputBytes: output.length, elapsedMs: 1 };
  return {
    supports: () => true,
    run: async () => ({ kind: "ok", output: new TextEncoder().encode(output), usage, diagnostics: "" }),
  };
}

async function getOutput(sandbox: SandboxPort): Promise<string> {
  const result = await sandbox.run(pkg, { signal: new AbortController().signal });
  assert.equal(result.kind, "ok");
  return new TextDecoder().decode((result as { output: Uint8Array }).output);
}

function temporaryFolder(context: { after(clean: () => void): void }): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-devnet-test-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test("the wrapper corrupts exactly the given number of results, even across a restart", async (context) => {
  const counter = join(temporaryFolder(context), "spoilt");
  const first = corruptSandbox(honestSandbox("42\n"), 2, counter);
  assert.notEqual(await getOutput(first), "42\n");
  const restarted = corruptSandbox(honestSandbox("42\n"), 2, counter);
  assert.notEqual(await getOutput(restarted), "42\n");
  assert.equal(await getOutput(restarted), "42\n");
});

test("a corrupted result has the same length as the correct one", async (context) => {
  const counter = join(temporaryFolder(context), "spoilt");
  const corrupted = await getOutput(corruptSandbox(honestSandbox("42\n"), 1, counter));
  assert.equal(corrupted.length, 3);
});

function observedJob(): ObservedJob {
  const request = buildRequest({ seats: 2, quorum: 2, bond: 200n, carrierFee: 5n });
  const places = [1, 2].map((index) => ({ provider: testAddress(index), price: BigInt(100 * index) }));
  return {
    facts: {
      jobId: testHash(1),
      request,
      terms: { ...request, spares: 0, places },
      keyWraps: [],
      openedAt: 1,
      commitments: [],
      committed: [0, 1],
      declined: [],
      promotions: [],
      lastCommitAt: 2,
      lastDeclineAt: 0,
      openings: [{ place: 0, outcome: 1, resultHash: testHash(2) }],
      bySet: false,
      settled: {
        status: JobStatus.Inconclusive,
        outcome: 0,
        resultHash: testHash(0),
        carrier: testAddress(1),
        refunded: 390n,
        burnt: 200n,
        results: [
          { verdict: Verdict.Undecided, paid: 10n },
          { verdict: Verdict.Late, paid: 0n },
        ],
        settledAt: 9,
      },
    },
    transactions: [
      { hash: testHash(3), from: testAddress(1), block: 7, gasUsed: 100n, events: ["JobOpened"] },
      { hash: testHash(4), from: testAddress(1), block: 9, gasUsed: 50n, events: ["JobSettled"] },
    ],
  };
}

test("a job's money adds up: escrow and forfeited bonds equal payouts, settlement fee, refund and burn", () => {
  const { facts } = observedJob();
  assert.ok(facts.settled);
  const flow = getMoneyFlow({ ...facts, settled: facts.settled });
  assert.deepEqual(flow, {
    escrow: 405n,
    lateBonds: 200n,
    quarantined: 0n,
    paid: 10n,
    carrierFee: 5n,
    refunded: 390n,
    burnt: 200n,
  });
  assert.equal(flow.escrow + flow.lateBonds, flow.paid + flow.carrierFee + flow.refunded + flow.burnt);
});

test("a job's summary names statuses and counts transactions, gas and blocks", () => {
  const summary = summarizeJob("try", observedJob());
  assert.equal(summary.status, "Inconclusive");
  assert.equal(summary.outcome, "None");
  assert.deepEqual(summary.seats, [
    { provider: testAddress(1), role: "seat", status: "Undecided", paid: "10" },
    { provider: testAddress(2), role: "seat", status: "Late", paid: "0" },
  ]);
  assert.deepEqual([summary.transactions, summary.gas, summary.blocks], [2, 150, 3]);
});

test("formats money with cents, and never drops digits", () => {
  assert.equal(formatMoney(5_000_000n), "$5.00");
  assert.equal(formatMoney(1_234_560n), "$1.23456");
  assert.equal(formatMoney(0n), "$0.00");
});

function recordOutput() {
  return {
    text: "",
    write(text: string): boolean {
      this.text += text;
      return true;
    },
  };
}

test("the narrative names who was paid what, and what became of bonds", () => {
  const out = recordOutput();
  const narrator = createNarrator(out, (account) => (account === testAddress(1) ? "One" : "Two"));
  narrator.end(observedJob(), "try");
  const text = out.text;
  assert.match(text, /Inconclusive by One, in 2 transactions, 150 gas/);
  assert.match(text, /One +seat +Undecided/);
  assert.match(text, /Two +seat +Late .*bond of .* burned/);
});

test("without --verbose, offers are left out, and a repeated scenario gets one heading", () => {
  const narrate = (verbose: boolean): string => {
    const out = recordOutput();
    const narrator = createDemoNarrator(out, () => "One", verbose);
    for (const [index, scenario] of scenarios.entries()) narrator.begin(scenario, index + 1, scenarios.length);
    narrator.tell({ type: "offer", provider: testAddress(1), price: "1", accepted: true, reasons: [] });
    narrator.tell({ type: "failed", code: "NO_OFFERS", message: "Nobody made an offer." });
    return out.text;
  };

  const brief = narrate(false);
  assert.deepEqual(brief.match(/^Job[^:]*/gm), ["Job 1 of 6", "Job 2 of 6", "Job 3 of 6", "Jobs 4 to 6 of 6"]);
  assert.doesNotMatch(brief, /^ {2}offer +One/m);
  assert.match(brief, /failed +NO_OFFERS/);
  assert.match(narrate(true), /Job 5 of 6.*offer +One/s);
});

test("every scenario has expected verdicts, and enough offers for its panel", () => {
  for (const { name, wishes, verdicts, offers } of scenarios) {
    const places = (wishes.seats ?? 0) + (wishes.spares ?? 0) + (wishes.shadows ?? 0);
    assert.equal(Object.keys(verdicts).length, places, name);
    assert.ok(places <= offers, name);
  }
  assert.equal(new Set(scenarios.map(({ name }) => name)).size, scenarios.length);
});

test("stopping an actor stops its children, and keeps its log", async (context) => {
  const folder = temporaryFolder(context);
  const main = join(folder, "main.mjs");
  writeFileSync(
    main,
    `import { spawn } from "node:child_process";
     const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
     process.on("SIGTERM", () => {});
     console.log("child " + child.pid);
     setInterval(() => {}, 1000);`,
  );
  const actor = startActor({ name: "stubborn", main, args: [], logFile: join(folder, "log") });
  const child = Number(await waitForLine(actor, "child ", 20_000));
  const exit = await actor.stop(200);
  assert.equal(exit.signal, "SIGKILL");
  const isGone = (): boolean => {
    try {
      return !process.kill(child, 0);
    } catch {
      return true;
    }
  };
  await until(isGone, { timeoutMs: 10_000 });
});

test("an actor's preloaded module may have a path that isn't a valid URL", async (context) => {
  const folder = temporaryFolder(context);
  const [main, preload] = [join(folder, "main.mjs"), join(folder, "100% #1.mjs")];
  writeFileSync(main, "setInterval(() => {}, 1000);");
  writeFileSync(preload, "console.log('preloaded yes');");
  const actor = startActor({ name: "preloaded", main, preload, args: [], logFile: join(folder, "log") });
  try {
    assert.equal(await waitForLine(actor, "preloaded ", 20_000), "yes");
  } finally {
    await actor.stop();
  }
});

test("an actor that exits before it's ready is reported with the end of its log", async (context) => {
  const folder = temporaryFolder(context);
  const main = join(folder, "main.mjs");
  writeFileSync(main, "console.log('no luck today'); process.exit(3);");
  const actor = startActor({ name: "short-lived", main, args: [], logFile: join(folder, "log") });
  const error = await assertCode(() => waitForLine(actor, "ready", 20_000), "ACTOR_NOT_READY");
  assert.match(error.message, /short-lived.*no luck today/s);
});

test("the local chain starts outside a project, and refuses admin calls from web pages", async (context) => {
  const folder = temporaryFolder(context);
  const here = process.cwd();
  process.chdir(folder);
  const main = siblingModule("chain-process");
  const chain = startActor({ name: "chain", main, args: ["0"], logFile: join(folder, "log") });
  process.chdir(here);
  try {
    const url = await waitForLine(chain, "listening ", 60_000);
    assert.match(url, /^http:\/\/127\.0\.0\.1:\d+$/);
    const ask = async (method: string, headers: Record<string, string>): Promise<unknown> => {
      const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params: [] });
      const response = await fetch(url, { method: "POST", headers, body });
      const { result, error } = (await response.json()) as { result?: unknown; error?: { code: number } };
      return error?.code ?? result;
    };
    const page = { origin: "https://example.org" };
    assert.equal(await ask("eth_chainId", page), "0x7a69");
    assert.equal(await ask("evm_mine", page), -32_004);
    assert.equal(await ask("evm_mine", {}), "0");
  } finally {
    await chain.stop();
  }
});

test("the local chain estimates a transaction whose inner call runs out of gas", async (context) => {
  const logFile = join(temporaryFolder(context), "log");
  const chain = startActor({ name: "chain", main: siblingModule("chain-process"), args: ["0"], logFile });
  try {
    const client = createPublicClient({ transport: http(await waitForLine(chain, "listening ", 60_000)) });
    const [market, callback] = [testAddress(0x1001), testAddress(0x1002)];
    const endlessLoop = "0x5b5f56";
    const callWith50000Gas = `0x5f5f5f5f5f73${callback.slice(2)}61c350f100`;
    await client.request({ method: "hardhat_setCode", params: [callback, endlessLoop] } as never);
    await client.request({ method: "hardhat_setCode", params: [market, callWith50000Gas] } as never);

    assert.ok((await client.estimateGas({ to: market })) > 21_000n);
  } finally {
    await chain.stop();
  }
});

test("never touches a folder that a local market didn't create", async (context) => {
  const folder = temporaryFolder(context);
  writeFileSync(join(folder, "precious"), "");
  await assertCode(() => startLocalMarket({ folder, port: 1, blockTimeMs: 1_000, onStep: () => {} }), "DEVNET_FOLDER");
  assert.ok(existsSync(join(folder, "precious")));
});

test("refuses a folder in which another market is running", async (context) => {
  const folder = temporaryFolder(context);
  writeFileSync(join(folder, "pid"), String(process.ppid));
  await assertCode(() => startLocalMarket({ folder, port: 1, blockTimeMs: 1_000, onStep: () => {} }), "DEVNET_RUNNING");
});
