import assert from "node:assert/strict";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { deserialize } from "node:v8";
import { poseidon2Artifact } from "@quorate/abi/artifacts";
import {
  agentConfigSchema,
  createVoteGuard,
  policySchema,
  readAgentAddresses,
  readOpenWork,
} from "@quorate/agent/internal";
import { type Hex, jobIdOf, Outcome, type Package } from "@quorate/core/internal";
import { domainStatus, parseDomainConfig, parseImportMapping, readDomainEarnings } from "@quorate/domain/internal";
import { developmentVerifiers, parseReceipt, receiptToJson } from "@quorate/proofs/internal";
import { checkReceipt } from "@quorate/receipt-check";
import { withInterpreter } from "@quorate/runtimes";
import { runPackage } from "@quorate/sandbox";
import { checkCertificate, encodeCertificate, parseCertificate } from "@quorate/sdk";
import type { CheckClient } from "@quorate/sdk/internal/checks";
import { getFingerprint, isAuthentic, selectNews } from "@quorate/sdk/internal/directory";
import { listRuns } from "@quorate/sdk/internal/jobs";
import {
  fileCheckStore,
  fileQueryStore,
  fileSubjectStore,
  locateAccountFolder,
  openFolderStore,
  toJobStores,
} from "@quorate/sdk/internal/node";
import { rowsToTasks } from "@quorate/sdk/internal/tasks";
import { isLeaving, openDatabase } from "@quorate/service/internal";
import { startLimitedNode, testHash } from "@quorate/testkit";
import { getSavedDefinitionPath, readDefinition } from "../../../packages/cli/src/data-provider/create.ts";
import { readDataProviderSettings } from "../../../packages/cli/src/data-provider/settings.ts";
import { readDirectory, readMembership } from "../../../packages/cli/src/directory/store.ts";
import { type Context, createContext } from "../../../packages/cli/src/framework/context.ts";
import { readLatest } from "../../../packages/cli/src/job/map/latest-map.ts";
import { readMap, readTaskResults } from "../../../packages/cli/src/job/map/map-folder.ts";
import { migrateJobs } from "../../../packages/cli/src/job/store/migrate-jobs.ts";
import { addKeys, describeKeys, readCeremony } from "../../../packages/cli/src/network/ceremony.ts";
import { openDeployments } from "../../../packages/cli/src/network/deployments.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { policyFile, readProvider } from "../../../packages/cli/src/provider/settings.ts";
import { getFileSecrets, queryFolder } from "../../../packages/cli/src/query/queries.ts";
import { chooseDataProvider } from "../../../packages/cli/src/query/subject-files.ts";
import { readRelaySettings } from "../../../packages/cli/src/server/relay-settings.ts";
import { getStarted, requireCheck } from "../../../packages/sdk/src/queries/checks/end-check.ts";
import { unpackForTest } from "../../support/released.ts";

const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8");
const readJson = (...path: readonly string[]) => JSON.parse(read(...path));

/** Opens a state folder as a command does. */
function openHome(folder: string, name: string): Context {
  const home = join(folder, name);
  const silent = { write: () => true };
  const output = createOutput({ json: true, stdout: silent, stderr: silent });
  return createContext(
    { home, passphraseFile: join(home, "passphrase"), json: true },
    output,
    new AbortController().signal,
  );
}

/** Migrates the selected account's jobs as a command does. Their chain is gone, so its first block is made up. */
async function migrate(context: Context) {
  const { network } = context.network();
  const reader = {
    chainId: network.chainId,
    market: network.market,
    public: { getBlock: async () => ({ hash: testHash(1) }) } as never,
  };
  const folder = await locateAccountFolder(join(context.home, "sdk"), reader, {
    ...network,
    account: context.address(),
  });

  const signature = async () => new Uint8Array(32);
  const store = openFolderStore(folder, { protection: "signature", signature, isCommandLine: true });
  await migrateJobs(context, folder, store, { unlocks: true });
  return toJobStores(store);
}

async function runJson(args: readonly string[]): Promise<unknown> {
  let printed = "";
  const stdout = { write: (text: string | Uint8Array) => (printed += String(text)) };
  const code = await run(["--json", ...args], (json) => createOutput({ json, stdout, stderr: { write: () => true } }));
  assert.equal(code, args.includes("--offline") ? 7 : 0, printed);
  return JSON.parse(printed);
}

/** What has to be said differently today, by the file that has it. Hashes, verdicts and data stay as they were. */
const REWORDED: readonly (readonly [files: string, before: string | RegExp, now: string])[] = [
  ["commands.txt", "job rules totals ", "job rules totals@1.2 "],
  ["work/gifts.mapping.json", '"skip":["Failed","Refunded"]}', '"skip":["Failed","Refunded"],"public":true}'],
  ["expected/*.json", "there are plain letters only", "every letter is valid UTF-8"],
  ["expected/stv-certificate.json", /(?<="text": ?")seats=1/g, "winners=1"],
  ["expected/*.json", / Guessed: .*?(?= To confirm it)/g, ""],
  // An import ends missing people, so none are counted.
  ["expected/*.json", /(?<="unconfirmed": ?\{\s*)"missing": ?0,?/g, ""],
  // An RPC URL may hold an API key, so only its host is printed.
  ["expected/*.json", /(?<="rpc": ?\[[^\]]*")http:\/\/([^/"]+)[^"]*/g, "$1"],
];

/** Runs the commands of a sample, and compares their output with the release's. */
async function assertPrinted(t: TestContext, folder: string, commandCount: number): Promise<void> {
  // Their market is gone, and something else may have its ports by now.
  const gone = await startLimitedNode({}, () => Promise.reject({ code: -32_000, message: "no chain" }));
  t.after(() => gone.close());

  // A directory takes only bare origins. Elsewhere, the old port stays as a path.
  const redirect = (file: string): string =>
    read(folder, file).replaceAll(
      /http:\/\/127\.0\.0\.1:(\d+)/g,
      file.includes("markets") ? gone.url : `${gone.url}/$1`,
    );
  // An audit log names the login of its time.
  const withUrls = ["*/config.json", "*/markets/*/*.json", "*/domain/domain.json", "expected/*.json"];
  for (const file of globSync(withUrls, { cwd: folder, exclude: ["expected/*-audit.json"] }))
    writeFileSync(join(folder, file), redirect(file));

  for (const [files, before, now] of REWORDED)
    for (const file of globSync(files, { cwd: folder }))
      writeFileSync(join(folder, file), read(folder, file).replaceAll(before, now));

  // The commands have relative paths.
  const cwd = process.cwd();
  process.chdir(folder);
  t.after(() => process.chdir(cwd));

  const commands = read(folder, "commands.txt").trim().split("\n");
  assert.equal(commands.length, commandCount);
  for (const command of commands) {
    const [name, ...args] = Array.from(command.matchAll(/"(.*?)"|\S+/g), ([word, quoted]) => quoted ?? word);
    assert.partialDeepStrictEqual(await runJson(args), readJson(folder, `expected/${name}.json`));
  }
}

for (const [release, sample, commandCount] of [
  ["a7a4c89", ".", 7],
  ["01d8f3d9", ".", 10],
  ["c8374195", ".", 6],
  ["9c138307", ".", 7],
  ["f63ebccb", "market", 9],
  ["f63ebccb", "consent", 4],
  ["d86bb7be", "market", 8],
  ["d86bb7be", "data-provider", 4],
  ["d86bb7be", "requester", 9],
  ["b11844bdd", "data-provider", 5],
  ["b11844bdd", "requester", 10],
] as const)
  test(`the folders of ${join(release, sample)} give everything that its commands printed`, (t) =>
    assertPrinted(t, join(unpackForTest(t, release), sample), commandCount));

// A batch's job has no run of its own, and the first two releases had no runs.
for (const [release, name, jobCount, runCount] of [
  ["a7a4c89", "requester", 6, 0],
  ["a7a4c89", "buyer", 13, 0],
  ["01d8f3d9", "requester", 6, 0],
  ["c8374195", "requester", 6, 5],
  ["9c138307", "requester", 3, 2],
  ["f63ebccb", "market/requester", 2, 2],
  ["d86bb7be", "requester/home", 3, 3],
  ["b11844bdd", "requester/home", 8, 8],
] as const)
  test(`${join(release, name)} keeps every job's keys and every run`, async (t) => {
    const context = openHome(unpackForTest(t, release, name), name);
    const jobIds = globSync("jobs/*.json", { cwd: context.home }).map((file) => basename(file, ".json") as Hex);
    assert.equal(jobIds.length, jobCount);

    const { keyStore: store, runStore } = await migrate(context);
    for (const jobId of jobIds) {
      const { request, packageKey } = (await store.get(jobId)) ?? assert.fail(jobId);
      assert.equal(jobIdOf(request, context.network().network), jobId);
      assert.match(packageKey, /^0x[0-9a-f]{64}$/);
    }

    const runs = await listRuns(runStore);
    assert.equal(runs.filter(({ attempts }) => jobIds.includes(attempts[0]?.jobId as Hex)).length, runCount);
  });

const runAgain = async (pkg: Package) => await runPackage(await withInterpreter(pkg));

// The first release had no certificates.
for (const [release, file] of [
  ["01d8f3d9", "work/draw.json"],
  ["01d8f3d9", "work/site/2026-11.json"],
  ["c8374195", "work/draw.json"],
  ["c8374195", "work/holders-certificate.json"],
  ["c8374195", "work/site/2026-11.json"],
  ["9c138307", "work/draw.json"],
  ["f63ebccb", "market/work/answer.certificate.json"],
  ["d86bb7be", "market/work/answer.certificate.json"],
  ["d86bb7be", "requester/work/gifts.certificate.json"],
  ["b11844bdd", "requester/work/gifts.certificate.json"],
  ["b11844bdd", "requester/work/project.certificate.json"],
  ["b11844bdd", "requester/work/python.certificate.json"],
  ["b11844bdd", "requester/work/stv.certificate.json"],
] as const)
  test(`the certificate ${join(release, file)} gives the same result again, and is written back unchanged`, async (t) => {
    const text = read(unpackForTest(t, release, file), file);
    const certificate = parseCertificate(text);
    assert.deepEqual(JSON.parse(encodeCertificate(certificate)), JSON.parse(text));

    const { chainId, market } = certificate;
    const again = certificate.package !== undefined && "bytes" in certificate.package;
    const { verdict, steps } = await checkCertificate(text, { accepts: { chainId, market }, again: again && runAgain });
    const passed = steps.filter(({ state }) => state === "passed").map(({ id }) => id);
    assert.equal(verdict, "unanchored");
    assert.partialDeepStrictEqual(passed, again ? ["here", "again"] : ["here"]);
  });

test("the configuration files of the first two releases keep their settings", (t) => {
  const folder = unpackForTest(t, "01d8f3d9", "agent/agent.json", "data-provider/domain.json");
  for (const parent of [unpackForTest(t, "a7a4c89", "agent"), folder]) {
    const stored = readJson(parent, "agent/agent.json");
    const { chainId, rpcUrls, relays, isolation } = stored;
    assert.partialDeepStrictEqual(agentConfigSchema.parse(stored), { chainId, rpcUrls, relays, isolation });
  }

  assert.partialDeepStrictEqual(parseDomainConfig(readJson(folder, "data-provider/domain.json")), {
    name: "Tidewater Payroll",
    offers: [{ dataset: "Payroll", price: 25_000_000n }],
  });
});

test("the first release's asker keeps its queries, and its subject their data provider and consents", async (t) => {
  const folder = unpackForTest(t, "a7a4c89", "asker", "subject");
  const asker = openHome(folder, "asker");
  const queries = await fileQueryStore({ directory: queryFolder(asker), ...(await getFileSecrets(asker)) }).list();
  assert.equal(queries.length, 10);

  const subject = openHome(folder, "subject");
  const { provider } = chooseDataProvider(subject, undefined);
  assert.equal(
    provider,
    readJson(unpackForTest(t, "a7a4c89", "data-provider"), "data-provider/domain/domain.json").provider,
  );

  const directory = join(subject.home, "subject/0xe4ad499d075a7c7dd1b44d0cd19c21cffb20f1d7");
  const store = fileSubjectStore({ directory, ...(await getFileSecrets(subject)) });
  const state = await store.get("0x592007a4bb4a6ec069278130e3e8becdd26d1b3d08b535795e5a3f9a52bf27c2");
  assert.deepEqual([state?.provider, state?.seen.length, state?.consents.length], [provider, 2, 3]);
});

describe("what release 9c138307 stored", () => {
  for (const name of ["requester", "member"])
    test(`has every job, run, query and check as that release read it: ${name}`, async (t) => {
      const folder = unpackForTest(t, "9c138307");
      const context = openHome(folder, name);
      const { jobs, runs, queries, checks } = deserialize(readFileSync(join(folder, `expected/${name}-records.v8`)));

      const { keyStore, runStore } = await migrate(context);
      assert.partialDeepStrictEqual(await keyStore.list(), jobs);
      assert.partialDeepStrictEqual(await listRuns(runStore), runs);

      const directory = queryFolder(context);
      const secrets = await getFileSecrets(context);
      assert.partialDeepStrictEqual(await fileQueryStore({ directory, ...secrets }).list(), queries);

      // Reading a check needs no chain and no relay.
      const checkStore = fileCheckStore({ directory: join(directory, "checks"), ...secrets });
      const client: Pick<CheckClient, "network" | "checkStore"> = { network: context.network().network, checkStore };
      for (const check of checks)
        assert.partialDeepStrictEqual(getStarted(await requireCheck(client as CheckClient, check)), check);
    });

  for (const name of ["launcher", "member", "data-provider"])
    test(`has a directory with the same link and valid signatures: ${name}`, async (t) => {
      const context = openHome(unpackForTest(t, "9c138307", name), name);
      const stored = readJson(context.home, "markets/base-sepolia/directory.json");
      const { version: _, ...membership } = readJson(context.home, "markets/base-sepolia/membership.json");

      const directory = readDirectory(context);
      const { deployment } = directory;
      assert.equal(getFingerprint(deployment), "80c193b1aa675d7bfeb8b8dc99c99400a91df7e2");
      assert.equal(await isAuthentic(deployment), true);
      assert.partialDeepStrictEqual(readMembership(context), membership);

      const verified = await selectNews({ version: 1, deployment, entries: [] }, directory);
      assert.partialDeepStrictEqual(verified, { roster: stored.roster, entries: stored.entries });
    });

  test("has the launcher's keys, deployments and settings", async (t) => {
    const context = openHome(unpackForTest(t, "9c138307", "launcher"), "launcher");
    const { home } = context;
    const { version: _, ...settings } = readJson(home, "provider/provider.json");
    const { limits, finality } = readJson(home, "provider/policy.json");

    assert.partialDeepStrictEqual(readProvider(home), settings);
    assert.partialDeepStrictEqual(policySchema.parse(readJson(policyFile(home))), {
      tokens: { "0xc14073ed5fade609781f26a6d9befad45462add4": { prices: { base: 100_000n, perSecond: 200n } } },
      panel: { known: [{ organization: "Borealis" }, { organization: "Cirrus" }], unknown: "no-veto" },
      limits,
      finality,
    });
    assert.partialDeepStrictEqual(readRelaySettings(home, undefined), { port: 21_113, trustProxy: 0 });
    assert.equal(openDeployments(context).find(poseidon2Artifact.bytecode)?.block, 276);

    assert.equal((await context.storageKey()).address, settings.provider);
    const agent = await context.storageKey(settings.agentKey);
    assert.deepEqual(readAgentAddresses(join(home, "provider/data")), [agent.address]);
  });

  test("has the agent's open offer, and a vote that it can't change", (t) => {
    const context = openHome(unpackForTest(t, "9c138307", "launcher"), "launcher");
    const dataDir = join(context.home, "provider/data");
    assert.partialDeepStrictEqual(readOpenWork(dataDir, 1_798_749_200), [
      { kind: "offer", id: "0xe6876d779accb735cb008f0780abbc30dde15c7cf36f699dd4947925093d8bea", until: 1_798_749_263 },
    ]);

    const votes = openDatabase(join(dataDir, "votes.db"));
    t.after(() => votes.close());
    const { provider } = readProvider(context.home);
    const guard = createVoteGuard(votes, { provider, domain: context.network().network, saltOf: () => testHash(1) });
    const jobId = "0x885bae5749438d88559a0e6073cff58ebeae5ece8b259a75e35b384909581d72";
    const commitment = "0x98fe044ed48ac7ef771f5836368d8927925bb1582afe995beb023f6f5c0ef344";
    assert.partialDeepStrictEqual(guard.get(jobId), { commitment });
    assert.partialDeepStrictEqual(guard.setOf(jobId), { commitments: [commitment] });
    assert.throws(() => guard.fix(jobId, { outcome: Outcome.Ok, resultHash: testHash(2) }), { code: "VOTE_CONFLICT" });
  });

  test("has the data provider's settings, records and earnings, and that it left", async (t) => {
    const context = openHome(unpackForTest(t, "9c138307", "data-provider"), "data-provider");
    const { home } = context;
    const { version: _, ...settings } = readJson(home, "domain/domain.json");
    assert.partialDeepStrictEqual(readDataProviderSettings(home), settings);
    assert.equal((await context.storageKey()).address, settings.provider);
    assert.partialDeepStrictEqual(parseImportMapping(readJson(home, "domain/mapping-4293c72c.jsonc")), {
      records: [{ attribute: "income", budget: 20 }],
    });

    const access = { dataDir: join(home, "domain/data"), account: await context.storageKey(settings.agentKey) };
    const definition = await readDefinition(getSavedDefinitionPath(home));
    const root = 13421042700481378886019217713194981041043601402062978978956073265659274147819n;
    assert.partialDeepStrictEqual(await domainStatus(access), {
      datasets: [{ definition, root, records: 2, pending: 0 }],
      subjects: 2,
      enrolled: 1,
      questions: { answered: 1 },
    });
    assert.partialDeepStrictEqual(await readDomainEarnings(access), [
      { week: "2026-12-28", tokens: [{ answers: 1, paid: 1_000_000n }], gas: 2_269_602_000_000n },
    ]);
    assert.equal(isLeaving(access.dataDir), true);
  });

  test("has a batch's command, jobs and results", (t) => {
    const folder = unpackForTest(t, "9c138307");
    const latest = readJson(folder, "requester/maps/latest.json");
    assert.partialDeepStrictEqual(readLatest(join(folder, "requester")), latest);

    const out = join(folder, "work/squares");
    const { chainId, market, token, work, id, pricing, jobs } = readJson(out, "map.json");
    const state = readMap(out, { chainId, market, token, work }, false);
    assert.partialDeepStrictEqual(state, { id, pricing, perJob: 4, jobs: new Map([[0, jobs[0]]]) });

    // Its program squared the whole argument, such as `n=1`.
    const results = readTaskResults(out, rowsToTasks(["1", "2", "3", "4"].map((n) => ({ n }))));
    assert.deepEqual(results, Array(4).fill({ kind: "ok", output: Buffer.from("NaN\n") }));
  });

  test("has a receipt whose proof verifies, and that is written back unchanged", async (t) => {
    const json = readJson(unpackForTest(t, "9c138307", "work"), "work/receipt.json");
    const receipt = parseReceipt(json);
    assert.deepEqual(receiptToJson(receipt), json);

    const { chainId, market, provider, statement, person } = receipt;
    const accepts = { chainId, market, providers: [provider], verifiers: developmentVerifiers, statement, person };
    const checked = await checkReceipt(json, { accepts, now: statement.asOf });
    assert.partialDeepStrictEqual(checked, { verdict: "unanchored", answer: true });
  });

  test("has a ceremony that gives the same keys, and verifiers that can be rebuilt from them", async (t) => {
    const folder = unpackForTest(t, "9c138307");
    const keys = addKeys({}, await readCeremony(join(folder, "ceremony")));
    assert.partialDeepStrictEqual(keys, readJson(folder, "expected/ceremony-keys.json"));

    const description = (await describeKeys(keys)).join("\n");
    assert.match(description, /"Fennel Farm"/);
    assert.doesNotMatch(description, /can't rebuild/);
  });
});
