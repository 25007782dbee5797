// An earlier version begins three jobs as provider, relay and requester. This one finishes them, on the same folders.
// It also repeats a `job run` whose script that version bundled, and orders a program that it published.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import type { Hex } from "viem";
import { type CliOptions, fails, ok, type Running, startCommand } from "../../../test/e2e/cli/quorate.ts";
import { getNode } from "../../../test/integration/pack/install.ts";
import type { HonestMarket } from "../../lib/honest-market.ts";
import { DOUBLE, orderDouble } from "./order.ts";
import { checkOutRelease, LAST_RELEASE } from "./release.ts";

/** What to upgrade from. */
export type UpgradeOptions = {
  /** The command `quorate` of a version with the same contracts. */
  readonly from: string;
  /** Waits long enough for offers on a busy machine. */
  readonly isSmoke: boolean;
};

/** The outcome of the jobs. */
export type Upgrade = { readonly jobs: number; readonly paid: number; readonly secondsAway: number };

/**
 * Upgrades while the provider has voted in one job, has just been seated in another, and has offered for a third.
 *
 * @throws AssertionError when a result, a payment or a bond is missing afterwards.
 */
export async function upgradeServers(site: HonestMarket, options: UpgradeOptions): Promise<Upgrade> {
  const servers: Running[] = [];
  try {
    return await upgrade(site, options, servers);
  } finally {
    for (const { child } of servers) child.kill("SIGTERM");
    await Promise.allSettled(servers.map((server) => server.ended()));
  }
}

/** Returns the path of a script that the release bundles. Its project has the release's esbuild, so none is downloaded. */
async function writeTypeScript(project: string): Promise<string> {
  const esbuild = join(await checkOutRelease(), "node_modules/esbuild");
  mkdirSync(join(project, "node_modules/.bin"), { recursive: true });
  symlinkSync(esbuild, join(project, "node_modules/esbuild"));
  symlinkSync(join(esbuild, "bin/esbuild"), join(project, "node_modules/.bin/esbuild"));
  writeFileSync(join(project, "package.json"), "{}");

  const script = join(project, "analysis.ts");
  writeFileSync(script, "const answer: number = 6 * 7;\nconsole.log(answer);");
  return script;
}

async function upgrade(
  { market }: HonestMarket,
  { from, isSmoke }: UpgradeOptions,
  servers: Running[],
): Promise<Upgrade> {
  const PATH = [dirname(getNode(LAST_RELEASE.node)), process.env.PATH].join(delimiter);
  const asEarlier = (who: CliOptions): CliOptions => ({
    ...who,
    program: resolve(from),
    cwd: market.folder,
    env: { ...who.env, PATH, npm_config_offline: "true" },
  });
  const party = (name: string) => ({ home: join(market.folder, name), env: { QUORATE_PASSPHRASE: "correct horse" } });
  const [provider, customer] = [party("upgraded"), party("customer")];
  const earlier = (words: string, who: CliOptions, ...paths: readonly string[]) =>
    ok([...words.split(" "), ...paths], asEarlier(who));
  const serve = async (words: string, who: CliOptions): Promise<Running> => {
    const server = startCommand([...words.split(" "), "--json"], who);
    servers.push(server);
    await server.says(/^\{"(url|ready)":.*\n/m);
    return server;
  };
  const { deployment, rpc, relays, providers } = market;
  const network = `network add local --rpc ${rpc} --market ${deployment.market} --token ${deployment.token} --job-orders ${deployment.jobOrders} --confirmations 1`;
  await earlier(network, provider);
  const relay = await serve("relay start --port 0", asEarlier(provider));
  const { url } = JSON.parse(relay.stdout()) as { url: string };
  for (const who of [provider, customer])
    for (const words of [
      `${network} --relay ${url} ${relays[0]?.url}`,
      "account new mine",
      "devnet fund --amount 2000",
    ])
      await earlier(words, who);
  const made = await earlier("provider init --name Upgraded --price 50", provider);
  const policy = JSON.parse(readFileSync(made.policy as string, "utf8")) as object;
  writeFileSync(made.policy as string, JSON.stringify({ ...policy, panel: { unknown: "accept" } }));
  for (const words of ["provider deposit 1000", "provider agent add --max-bond 100", `devnet fund ${made.agent}`])
    await earlier(words, provider);
  const agent = await serve("provider start", asEarlier(provider));

  const peers = providers.slice(0, 2);
  for (const [n, each] of [made, ...peers].entries())
    await earlier(`trust allow ${each.provider} --organization company-${n}`, customer);

  const typed = await writeTypeScript(join(market.folder, "analysis"));
  const double = join(market.folder, "double.js");
  writeFileSync(double, DOUBLE);
  const { programId } = await earlier("order publish", customer, double);

  const runTyped = ["job", "run", typed, ..."--price 150 --bond 100 --spares 0 --wait 2m --yes".split(" ")];
  const interrupted = startCommand(runTyped, asEarlier(customer));
  servers.push(interrupted);
  await interrupted.says(/contract holds/);
  interrupted.child.kill("SIGKILL");

  const script = join(market.folder, "answer.js");
  writeFileSync(script, "export default () => 6 * 7;");
  const jobs: string[] = [];
  while (jobs.length < 3) {
    const { jobId } = await earlier("job request --price 150 --bond 100 --spares 0", customer, script);
    await earlier(`job offers ${jobId} --wait ${isSmoke ? "2m" : "10s"}`, customer);
    jobs.push(jobId as string);
  }
  // No job can finish while another seat is offline.
  await peers[0]?.kill();
  await earlier(`job open ${jobs[0]} --yes`, customer);
  await agent.says(/message_published.*"(set-)?commitment"|"(set-)?commitment".*message_published/);
  await earlier(`job open ${jobs[1]} --yes`, customer);
  const stoppedAt = performance.now();
  for (const { child } of [agent, relay]) child.kill("SIGTERM");
  await Promise.all([agent.ended(), relay.ended()]);

  await ok(["provider", "setup"], provider);
  await serve(`relay start --port ${new URL(url).port}`, provider);
  await serve("provider start", provider);
  const secondsAway = Math.round((performance.now() - stoppedAt) / 1_000);
  await ok(["job", "open", jobs[2] as string, "--yes"], customer);
  await peers[0]?.restart();

  // The bundle was part of its call's hash, so the job can only be named, however often it's repeated.
  await fails(runTyped, { code: "RUN_UNMATCHED", exit: 4 }, customer);
  const { details } = await fails(runTyped, { code: "RUN_UNMATCHED", exit: 4 }, customer);
  const bundled = String(details?.jobIds);
  await ok(["job", "resume", bundled], customer);
  jobs.push(bundled);

  await orderDouble(
    market,
    programId as Hex,
    providers.slice(1, 3).map(({ provider }) => provider),
  );

  let paid = 0;
  for (const job of jobs) {
    const { panel } = (await ok(["job", "watch", job], customer)) as { panel: { provider: string; paid: string }[] };
    paid += panel.filter((seat) => seat.provider === made.provider && seat.paid === "50000000").length;
    const out = join(market.folder, job);
    await ok(["job", "result", job, "--out", out], customer);
    assert.equal(readFileSync(out, "utf8").trim(), "42");
  }
  const { account } = await ok(["provider", "status"], provider);
  assert.deepEqual(account, { free: "1200000000", locked: "0" }, "four prices are earned, and every bond is back");
  return { jobs: jobs.length, paid, secondsAway };
}
