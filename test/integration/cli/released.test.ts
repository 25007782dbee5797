import assert from "node:assert/strict";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { type Hex, jobIdOf } from "@quorate/core";
import { checkCertificate, encodeCertificate, parseCertificate } from "@quorate/sdk";
import { listRuns } from "@quorate/sdk/jobs";
import { fileRunStore } from "@quorate/sdk/node";
import { loadKeystore } from "@quorate/service";
import { startLimitedNode } from "@quorate/testkit";
import { keyFile } from "../../../packages/cli/src/account/key-files.ts";
import { jobStore } from "../../../packages/cli/src/job/store/job-stores.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { unpackReleasedData } from "../../support/released.ts";

const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8");

function unpack(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-released-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  unpackReleasedData(folder);
  return folder;
}

async function runJson(args: readonly string[]): Promise<unknown> {
  let printed = "";
  const stdout = { write: (text: string | Uint8Array) => (printed += String(text)) };
  const code = await run(["--json", ...args], (json) => createOutput({ json, stdout, stderr: { write: () => true } }));
  assert.equal(code, 0, printed);
  return JSON.parse(printed);
}

describe("state folders of release c8374195", () => {
  test("give everything that its commands printed", async (t) => {
    const folder = unpack(t);
    // Their market is gone, and something else may have its ports by now.
    const gone = await startLimitedNode({}, () => Promise.reject({ code: -32_000, message: "no chain" }));
    t.after(() => gone.close());
    for (const file of globSync(["*/config.json", "expected/*"], { cwd: folder }))
      writeFileSync(join(folder, file), read(folder, file).replaceAll("http://127.0.0.1:", `${gone.url}/`));

    const commands = read(folder, "commands.txt").trim().split("\n");
    assert.equal(commands.length, 6);
    for (const command of commands) {
      const [name, ...words] = command.split(" ");
      // Each option takes a path.
      const args = words.map((word, index) => (words[index - 1]?.startsWith("--") ? join(folder, word) : word));
      assert.partialDeepStrictEqual(await runJson(args), JSON.parse(read(folder, `expected/${name}.json`)));
    }
  });

  test("keep every job's keys and every run", async (t) => {
    const home = join(unpack(t), "requester");
    const key = await loadKeystore(keyFile(home, "me"), read(home, "passphrase").trim());
    const store = jobStore({ home, storageKey: async () => key });
    const domain = JSON.parse(read(home, "config.json")).networks.local;

    const jobIds = globSync("jobs/*.json", { cwd: home }).map((file) => basename(file, ".json") as Hex);
    assert.equal(jobIds.length, 6);
    for (const jobId of jobIds) {
      const { request, packageKey } = (await store.get(jobId)) ?? assert.fail(jobId);
      assert.equal(jobIdOf(request, domain), jobId);
      assert.match(packageKey, /^0x[0-9a-f]{64}$/);
    }

    // The sixth job is a batch's.
    const runs = await listRuns(fileRunStore({ directory: join(home, "workflows") }));
    assert.equal(runs.filter(({ attempts }) => jobIds.includes(attempts[0]?.jobId as Hex)).length, 5);
  });

  test("have certificates that give the same results again, and are written back unchanged", async (t) => {
    const folder = unpack(t);
    for (const file of ["draw.json", "holders-certificate.json", "site/2026-11.json"]) {
      const text = read(folder, "work", file);
      const certificate = parseCertificate(text);
      assert.deepEqual(JSON.parse(encodeCertificate(certificate)), JSON.parse(text));

      const { chainId, market } = certificate;
      const again = certificate.package !== undefined && "bytes" in certificate.package;
      const { verdict, steps } = await checkCertificate(text, { accepts: { chainId, market }, again });
      const passed = steps.filter(({ state }) => state === "passed").map(({ id }) => id);
      assert.equal(verdict, "unanchored", file);
      assert.partialDeepStrictEqual(passed, again ? ["here", "again"] : ["here"]);
    }
  });
});
