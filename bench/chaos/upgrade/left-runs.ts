// The last release leaves a run unpaid, one paid and a batch half finished, in each store that it has outside a browser.
// This version gets the same calls.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { jobMarketAbi } from "@quorate/abi";
import { startPostgres } from "@quorate/testkit";
import type { Address } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { createFaucet } from "../../../packages/devnet/src/faucet.ts";
import type { LocalMarket } from "../../../packages/devnet/src/market.ts";
import { dollars } from "../../../packages/devnet/src/organizations.ts";
import { ok, oneLine, quorate, startCommand } from "../../../test/e2e/cli/quorate.ts";
import { getNode } from "../../../test/integration/pack/install.ts";
import { LAST_RELEASE } from "./release.ts";
import type { RequesterSettings } from "./requester-process.ts";
import { runRequester, type Version } from "./versions.ts";

type Versions = { readonly earlier: Version; readonly today: Version };

/** A batch runs `totals` on it with each decimal mark, and both give 42. */
const TABLE = { "hours.csv": "group,amount\nAda,19\nAda,23\n" };
const MARKS = ["point", "comma"];

/** The two runs, and the batch's two jobs. */
const JOBS = 4;

/** @throws AssertionError if a run has no result, or if a job is paid for twice. */
export async function finishLeftRuns(market: LocalMarket, versions: Versions): Promise<void> {
  await using postgres = await startPostgres();
  await Promise.all([
    throughSdk(market, versions),
    throughSdk(market, versions, postgres.url),
    throughCommands(market, versions),
  ]);
}

async function throughSdk(market: LocalMarket, { earlier, today }: Versions, database?: string): Promise<void> {
  const privateKey = generatePrivateKey();
  const account = await fund(market, privateKeyToAddress(privateKey));

  const toJob = (id: string) => ({ id, program: "main.js", files: { "main.js": `print("${id}")` }, maxPrice: "150" });
  const tasks = MARKS.map((mark) => ({ args: [`decimal=${mark}`] }));
  const settings: Omit<RequesterSettings, "crashes"> = {
    network: join(market.folder, "network.json"),
    home: join(market.folder, account),
    database,
    privateKey,
    jobs: [toJob("paid"), toJob("unpaid")],
    batch: { program: "totals", files: TABLE, tasks, perJob: 1, maxPrice: "150" },
  };

  const left = await runRequester(earlier, { ...settings, crashes: true });
  assert.equal(await countPayments(market, account), 2);

  const { jobs, batch } = await runRequester(today, { ...settings, crashes: false });
  assert.partialDeepStrictEqual(jobs, [{ jobId: left.jobs[0]?.jobId, text: "paid\n" }, { text: "unpaid\n" }]);
  assert.match(String(batch?.texts), /42.*42/s);

  // A shared store keeps its layout, so there's nothing to refuse.
  if (database === undefined)
    await assert.rejects(runRequester(earlier, { ...settings, crashes: false }), /FOLDER_MOVED/);
  assert.equal(await countPayments(market, account), JOBS);
}

async function throughCommands(market: LocalMarket, { earlier }: Versions): Promise<void> {
  const { deployment, rpc, relays, providers } = market;
  const cwd = join(market.folder, "commands");
  mkdirSync(cwd);
  const files = {
    ...TABLE,
    "marks.csv": ["decimal", ...MARKS].join("\n"),
    "paid.js": 'print("paid")',
    "unpaid.js": 'print("unpaid")',
    "late.js": 'print("late")',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);

  const now = { home: join(market.folder, "commands-home"), cwd, env: { QUORATE_PASSPHRASE: "correct horse" } };
  const PATH = [dirname(getNode(LAST_RELEASE.node)), process.env.PATH].join(delimiter);
  const then = { ...now, program: earlier.command, env: { ...now.env, PATH } };

  const network = `--rpc ${rpc} --market ${deployment.market} --token ${deployment.token} --relay ${relays[0]?.url}`;
  await ok(`network add local ${network} --confirmations 1`.split(" "), then);
  const account = await fund(market, (await ok(["account", "new", "mine"], then)).address as Address);
  for (const [n, { provider }] of providers.slice(0, 3).entries())
    await ok(["trust", "allow", provider, "--organization", `company-${n}`], then);

  const toCommand = (words: string): string[] => `job ${words} --price 150 --spares 0 --wait 2m --yes`.split(" ");
  const [paid, unpaid] = [toCommand("run paid.js"), toCommand("run unpaid.js")];
  const batch = toCommand("map totals --data hours.csv --each marks.csv --header 1 --per-job 1 --out results");

  await ok("job request unpaid.js --price 150 --spares 0".split(" "), then);
  for (const command of [paid, batch]) {
    const running = startCommand(command, then);
    await running.says(/contract holds/).finally(() => running.child.kill("SIGKILL"));
    await running.ended();
  }

  assert.equal(String((await quorate(paid, now)).stdout), "paid\n");
  assert.equal(String((await quorate(unpaid, now)).stdout), "unpaid\n");
  await ok(batch, now);
  assert.match(readFileSync(join(cwd, "results/results.csv"), "utf8"), /point.*comma/s);

  const refused = await quorate([...toCommand("run late.js"), "--json"], then);
  assert.partialDeepStrictEqual(oneLine(refused), { error: { code: "FILE_UNUSABLE" } });
  assert.equal(await countPayments(market, account), JOBS);
}

async function fund({ client, deployment }: LocalMarket, account: Address): Promise<Address> {
  await createFaucet(client, deployment.token).fund([{ account, ether: "10", tokens: dollars(100_000) }]);
  return account;
}

/** How many jobs an account has paid for. */
export async function countPayments({ client, deployment }: LocalMarket, requester: Address): Promise<number> {
  const filter = { address: deployment.market, abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n } as const;
  return (await client.getContractEvents({ ...filter, args: { requester } })).length;
}
