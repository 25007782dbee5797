// "Launch a market" as written, and what that market then has to bear.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { freePorts, until } from "@quorate/testkit";
import { PASSPHRASE } from "../presets/member.ts";
import { followInBrowser, payInBrowser, runPythonOnStaticHost } from "./browser.ts";
import { composeUp } from "./containers.ts";
import { find, type Launched, playGuide } from "./play.ts";
import { proposeRewards } from "./rewards.ts";

const PROVIDERS = ["Aurora", "Borealis", "Cirrus", "Dorado"];

function checkFounders({ getParty }: Launched): void {
  for (const name of PROVIDERS) {
    const { panel } = JSON.parse(readFileSync(join(getParty(name).home, "provider/policy.json"), "utf8"));
    const known = panel.known.map(({ organization }: { organization: string }) => organization).sort();
    assert.deepEqual([panel.unknown, known], ["no-veto", PROVIDERS.filter((other) => other !== name)]);
  }
}

async function moveToContainer({ user, getParty, agents }: Launched, name: string, role: string): Promise<void> {
  const party = getParty(name);
  await party.run(`quorate ${role} stop; quorate ${role} setup --health-port ${await freePorts(1)} --yes`);
  const line = find(/docker compose .*/, await party.run("quorate compose"));
  const container = (await composeUp(user, party, line))[role] ?? assert.fail();
  agents.set(name, container);
  assert.match(await party.run(`! quorate ${role} stop 2>&1`), /runs in a container/);

  const accountKey = JSON.parse(readFileSync(join(party.home, "keys", `${role}.json`), "utf8"));
  const secrets = [PASSPHRASE, (accountKey.Crypto ?? accountKey.crypto).ciphertext];
  const entries = container.mounts.flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }));
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  assert.deepEqual(
    files.filter((file) => secrets.some((secret) => readFileSync(file).includes(secret))),
    [],
  );
  assert.equal(files.filter((file) => file.includes("/keys/")).length, 1);
}

async function outliveFirstServer({
  chain,
  firstServer,
  getParty,
  addParty,
  firstLink,
  secondLink,
}: Launched): Promise<void> {
  const countOnline = async (): Promise<number> => {
    const text = await (await fetch(new URL("/v1/profiles", secondLink))).text();
    return text.split('"presence"').length - 1;
  };
  await until(async () => (await countOnline()) === PROVIDERS.length, { timeoutMs: 300_000, everyMs: 1_000 });
  await followInBrowser(firstLink, async () => {
    await Promise.all(Object.values(firstServer).map((container) => container.kill()));
    const url = `http://127.0.0.1:${await freePorts(1)}`;
    await getParty("Dorado")
      .type(`quorate serve --url ${url} --public-rpc ${chain.anvil.url}`)
      .waitFor(/Members join/);
    return url;
  });

  const job = "echo 'export default () => 2 ** 10;' >power.js; quorate job run power.js --yes --json";
  const { recomputed, verified } = JSON.parse(await getParty("Lender").run(job));
  assert.deepEqual([recomputed, verified], [false, true]);

  const newcomer = await addParty("Newcomer");
  await newcomer.run(`quorate join ${firstLink} --rpc $RPC --yes`);
  assert.match(
    await newcomer.run("! quorate network check 2>&1"),
    /you have 0\. To trust more: quorate trust founders/,
  );
  const report = await newcomer.run("quorate trust founders; quorate network check 2>&1");
  assert.match(report, /relay https:\/\/localhost:\d+: It doesn't answer/);
  assert.match(report, /data provider \S+: answers/);
  assert.match(report, /authorizations: From \d{4}-\d\d-\d\d, in 90 d, fewer than 3 of your providers/);
  assert.match(await getParty("Borealis").run("quorate provider status"), /^Rate .* per ETH, set \d+ (s|min) ago/m);
  assert.match(report, /Test keys: answers can be forged/);
  assert.match(await newcomer.run("! quorate launch base --rpc $RPC 2>&1"), /Give this one its own, with --home/);

  // What it has earned depends on how often it was the spare.
  await getParty("Borealis").run("quorate account withdraw all; quorate account deposit 0.05");
  assert.match(await newcomer.run("quorate network check 2>&1"), /\(Borealis\): It has 0\.05 TEST free/);
}

async function rotateKey({ getParty }: Launched): Promise<void> {
  const rotate = "quorate provider init --force --name Aurora --agent-key agent-2; quorate provider setup --yes";
  assert.match(await getParty("Aurora").run(rotate), /still runs with its former key/);
}

test("launches a market as the guide says", async (t) => {
  const { prompts, ...figures } = await playGuide(t, async (market) => {
    await t.test("the founders know each other, whenever they joined", () => checkFounders(market));
    await t.test("agents run in containers without the account's key", async () => {
      await moveToContainer(market, "Cirrus", "provider");
      await moveToContainer(market, "Harbor", "data-provider");
    });
    await t.test("a visitor mints tokens and pays for a job in a browser", () =>
      payInBrowser(market.chain, market.secondLink),
    );
    await t.test("a static export reruns a paid pandas job, and downloads only what it runs", () =>
      runPythonOnStaticHost(market.chain, market.getParty("Lender")),
    );

    let claim = async (): Promise<void> => assert.fail("Nothing was proposed.");
    await t.test("a Safe's rewards are proposed by four providers", async () => {
      claim = await proposeRewards(t, market);
    });
    await t.test("jobs and joining go on after the first server is killed", () => outliveFirstServer(market));
    await t.test("a member claims without the first server", () => claim());
    await t.test("a rotation asks for a restart", () => rotateKey(market));
  });

  t.diagnostic(`${prompts} prompts`);
  assert.deepEqual(figures, {
    commands: 11,
    filesEdited: 0,
    jobDelivered: true,
    queryVerified: true,
    tokensLeftBehind: 0,
  });
});
