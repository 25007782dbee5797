// One real job and one real question on a local market, run exactly as the documentation shows them.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { promisify } from "node:util";
import { freePorts, until } from "@quorate/testkit";
import { root } from "../../../scripts/lib/workspace.ts";
import { readExample } from "../support/examples.ts";

const TIMEOUT_MS = 300_000;

describe("the README's examples", { concurrency: true }, () => {
  let folder = "";
  let stopMarket = async (): Promise<unknown> => undefined;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "quorate-smoke-"));
    // The examples find `quorate` there, as in a clone.
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    const args = ["devnet", "start", "--no-demo", "--port", String(await freePorts(6))];
    const market = spawn(process.execPath, [join(root, "node_modules/.bin/quorate"), ...args], {
      cwd: folder,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const exited = once(market, "exit");
    stopMarket = () => {
      market.kill("SIGINT");
      return exited;
    };
    let output = "";
    for (const stream of [market.stdout, market.stderr]) stream.on("data", (chunk) => (output += chunk));
    await until(() => /the market stays up/.test(output) || market.exitCode !== null, { timeoutMs: TIMEOUT_MS });
    assert.equal(market.exitCode, null, output);
  });

  after(async () => {
    await stopMarket();
    rmSync(folder, { recursive: true, force: true });
  });

  async function run(example: string): Promise<string> {
    return (await promisify(execFile)("bash", ["-e", "-c", example], { cwd: folder, timeout: TIMEOUT_MS })).stdout;
  }

  test("a paid job draws three different winners from the list", async () => {
    const { winners } = JSON.parse(await run(readExample("job"))) as { winners: { name: string }[] };
    const entrants = readFileSync(join(folder, "names.csv"), "utf8").split("\n").slice(1);
    const names = new Set(winners.map(({ name }) => name));
    assert.equal(names.size, 3);
    for (const name of names) assert.ok(entrants.includes(name), name);
  });

  test("an income question is answered with a verified proof", async () => {
    assert.match(
      await run(readExample("question")),
      /^True: annual income is at least 100.*\nThe proof is verified.*\nIt's about Alex Above, born 1990-01-01/,
    );
  });
});
