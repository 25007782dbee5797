import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Policy } from "@quorate/agent/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { findKey, listKeyNames, listReadableKeys, newKeyFile, readKeyAddress } from "./account/key-files.ts";
import { createToken } from "./chain/token.ts";
import { chooseJobId, readSavedJobs } from "./job/store/saved-jobs.ts";
import { parsePackageOptions } from "./package/package-options.ts";
import { findMemoryProblem, fitToMachine } from "./provider/memory.ts";
import { clearRunning, readProvider, readRunning, recordRunning, writeProvider } from "./provider/settings.ts";
import { readTrust, writeTrust } from "./state/trust-file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate files "));
after(() => rmSync(folder, { recursive: true, force: true }));

test("parses package flags with their units, and rejects values that no provider accepts", async () => {
  const { env, limits } = parsePackageOptions({
    env: ["A=b=c", "EMPTY="],
    fuel: "1000",
    memory: "64M",
    output: "1M",
    wallTime: "30s",
  });
  assert.deepEqual(env, { A: "b=c", EMPTY: "" });
  assert.deepEqual(limits, { fuel: 1_000, memoryBytes: 67_108_864, outputBytes: 1_048_576, wallTimeMs: 30_000 });
  await assertCode(() => parsePackageOptions({ memory: "8G" }), "USAGE_SIZE");
  await assertCode(() => parsePackageOptions({ output: "200M" }), "USAGE_SIZE");
  await assertCode(() => parsePackageOptions({ env: ["=x"] }), "USAGE_ENV");
});

test("lists key files by name, and ignores other files in the folder", async () => {
  const home = join(folder, "keys-home");
  assert.deepEqual(listKeyNames(home), []);
  mkdirSync(join(home, "keys"), { recursive: true });
  for (const name of ["b", "a", "Not A Key", ".hidden"]) writeFileSync(join(home, "keys", `${name}.json`), "{}");
  writeFileSync(join(home, "keys", "notes.txt"), "");
  assert.deepEqual(listKeyNames(home), ["a", "b"]);
  await assertCode(() => readKeyAddress(home, "a"), "KEYSTORE_INVALID");
  writeFileSync(join(home, "keys", "a.json"), JSON.stringify({ address: testAddress(7).slice(2) }));
  assert.equal(readKeyAddress(home, "a"), testAddress(7));
  const warnings: string[] = [];
  assert.deepEqual(
    listReadableKeys(home, (text) => warnings.push(text)),
    [{ name: "a", address: testAddress(7) }],
  );
  assert.match(warnings.join("\n"), /^.+b\.json is damaged, or doesn't name its address\. .*$/);
  assert.deepEqual(
    [7, 8].map((number) => findKey(home, testAddress(number))),
    ["a", undefined],
  );
  await assertCode(() => newKeyFile(home, "a"), "USAGE_KEY_EXISTS");
  for (const name of ["", "../a", "A", "a b", "-a", "a".repeat(33)])
    await assertCode(() => newKeyFile(home, name), "USAGE_KEY_NAME");
  assert.equal(newKeyFile(home, "new-1"), join(home, "keys", "new-1.json"));
});

test("a missing trust file trusts no one, a written one reads back, and a corrupt one is rejected", async () => {
  const home = join(folder, "trust-home");
  const none = readTrust(home);
  assert.deepEqual([none.accept, none.allow], ["allow-list", []]);
  writeTrust(home, { ...none, allow: [{ provider: testAddress(1), organization: "One" }], leastBond: 5n });
  const written = readTrust(home);
  assert.deepEqual(written.allow, [{ provider: testAddress(1), organization: "One" }]);
  assert.equal(written.leastBond, 5n);
  for (const text of ["nonsense", "[]", '{"version":1,"accept":"all"}']) {
    writeFileSync(join(home, "trust.json"), text);
    await assertCode(() => readTrust(home), "TRUST_POLICY_INVALID");
  }
  rmSync(join(home, "trust.json"));
  mkdirSync(join(home, "trust.json"));
  await assertCode(() => readTrust(home), "FILE_UNUSABLE");
});

test("provider settings read back, and missing or invalid ones are rejected", async () => {
  const home = join(folder, "provider-home");
  await assertCode(() => readProvider(home), "CONFIG_NO_PROVIDER");
  const settings = {
    version: 1,
    provider: testAddress(3),
    agentKey: "agent",
    isolation: "process",
    health: { host: "127.0.0.1", port: 0 },
  } as const;
  writeProvider(home, settings);
  assert.deepEqual({ ...readProvider(home), profile: undefined }, { ...settings, profile: undefined });
  for (const text of ["{", '{"version":1}']) {
    writeFileSync(join(home, "provider", "provider.json"), text);
    await assertCode(() => readProvider(home), "CONFIG_INVALID");
  }
});

test("warns if a policy promises more memory than the machine has", () => {
  const policy = { maxConcurrentJobs: 2, limits: { memoryBytes: 2 ** 31 } } as Policy;
  assert.match(findMemoryProblem(policy, 4 * 2 ** 30) ?? "", /2 programs .* 2G of memory each\. This machine has 4G/);
  assert.equal(findMemoryProblem(policy, 8 * 2 ** 30), undefined);
});

test("a new policy promises no more than the machine has", () => {
  const policy = { maxConcurrentJobs: 2, limits: { memoryBytes: 2 ** 31 } } as Policy;
  const fitted = [8, 4, 1].map((gibibytes) => {
    const { maxConcurrentJobs, limits } = fitToMachine(policy, gibibytes * 2 ** 30);
    return [maxConcurrentJobs, limits.memoryBytes / 2 ** 20];
  });
  assert.deepEqual(fitted, [
    [2, 2_048],
    [1, 2_048],
    [1, 512],
  ]);
});

test("identifies a running agent by PID and start time, so a stale file can't match another process", () => {
  const home = join(folder, "run-home");
  assert.equal(readRunning(home), undefined);
  recordRunning(home, "http://127.0.0.1:1");
  assert.deepEqual(readRunning(home), { pid: process.pid, healthUrl: "http://127.0.0.1:1" });
  const file = join(home, "provider", "run.json");
  writeFileSync(file, JSON.stringify({ pid: process.pid, startedAt: "1" }));
  assert.equal(readRunning(home), undefined);
  clearRunning(home);
  writeFileSync(file, JSON.stringify({ pid: 2 ** 22 + 5 }));
  assert.equal(readRunning(home), undefined);
  writeFileSync(file, "garbage");
  assert.equal(readRunning(home), undefined);
  recordRunning(home);
  clearRunning(home);
  assert.equal(readRunning(home), undefined);
});

test("finds a job by its full ID or a unique prefix", async () => {
  const [one, two] = [`0xaaaa${"1".repeat(60)}`, `0xaaaa${"2".repeat(60)}`] as const;
  const choose = (text: string): string => chooseJobId([one, two], text, "here");
  assert.equal(choose(one), one);
  assert.equal(choose(one.slice(2).toUpperCase()), one);
  assert.equal(choose("0xAAAA1"), one);
  assert.equal(choose("aaaa2"), two);
  assert.equal(choose(testHash(9)), testHash(9));
  const ambiguous = await assertCode(() => choose("aaaa"), "JOB_AMBIGUOUS");
  assert.ok(ambiguous.message.includes(one) && ambiguous.message.includes(two));
  await assertCode(() => choose("bbbb"), "JOB_UNKNOWN");
  for (const text of ["", "0x", "0xaaa", "0xzzzz", `${one}0`, "../../etc"])
    await assertCode(() => choose(text), "USAGE_JOB");
});

test("a damaged job file doesn't hide the others, and unrelated files are ignored", async () => {
  const home = join(folder, "jobs-home");
  assert.deepEqual(await readSavedJobs(home), { jobs: [], locked: [], damaged: [] });
  mkdirSync(join(home, "jobs"), { recursive: true });
  writeFileSync(join(home, "jobs", `${testHash(1)}.json`), "garbage");
  writeFileSync(join(home, "jobs", "notes.txt"), "");
  const { jobs, damaged } = await readSavedJobs(home);
  assert.deepEqual(jobs, []);
  assert.deepEqual(
    damaged.map(({ jobId }) => jobId),
    [testHash(1)],
  );
});

test("parses amounts with the token's decimals, without rounding", async () => {
  const token = createToken(testAddress(1), "USD", 6);
  assert.deepEqual(
    ["0", "1", "12.5", "0.000001", "007"].map((text) => token.parse(text, "The deposit")),
    [0n, 1_000_000n, 12_500_000n, 1n, 7_000_000n],
  );
  assert.equal(token.format(12_500_000n), "12.5 USD");
  assert.equal(token.parse(token.format(1_234_000n), "The deposit"), 1_234_000n);
  for (const text of ["", "-1", "1,5", "1.000", "1e3", "0x10", "1.0000001", "9".repeat(40)])
    await assertCode(() => token.parse(text, "The deposit"), "USAGE_AMOUNT");
});
