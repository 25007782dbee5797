// Launching and joining from scripts. test/e2e/launch plays the guide at a terminal.
import assert from "node:assert/strict";
import { freePorts, testAddress } from "@quorate/testkit";
import type { Terminal } from "./terminal.ts";

export async function launchAndJoin(host: Terminal, member: Terminal, rpc: string): Promise<void> {
  const url = `http://127.0.0.1:${await freePorts(1)}`;
  const launch = `launch own --rpc ${rpc} --url ${url} --yes`;
  const interrupted = host.start(launch.split(" "));
  const [, token] = await interrupted.waitFor(/deployed the test token at (0x\w{40})[\s\S]*deploying the job market/);
  await interrupted.kill();

  const { link, ...network } = JSON.parse(await host.run(`quorate ${launch} --json`));
  assert.equal(network.token, token);
  assert.match(await host.run("quorate compose"), /compose\.yaml, with server/);
  await host.start(["serve"]).waitFor(/Members join with/);

  const get = (path: string): Promise<Response> => fetch(`${url}${path}`);
  assert.match(await (await get("/network.json")).text(), new RegExp(network.queryMarket));
  assert.equal((await (await get("/keys/sealed-answer.zkey")).text()).slice(0, 4), "zkey");
  assert.equal((await get("/keys/deployer.json")).status, 404);

  const otherLink = `${url}/join/${"0".repeat(40)}`;
  assert.match(await member.run(`quorate join ${otherLink} --rpc ${rpc} 2>&1`, 2), /another deployment/);
  assert.match(await member.run(`quorate join ${link} --rpc ${rpc} 2>&1`), /answers can be forged.*minted/s);
  await changeFounders(host, member, link);

  await host.run(`quorate join ${link}`);
  assert.equal(JSON.parse(await host.run("quorate launch own --json")).link, link);
  const moved = `https://localhost:${await freePorts(1)}`;
  assert.match(await host.run(`quorate launch own --url ${moved} 2>&1`), /The link has changed/);
  assert.ok(host.read("quorate-own/Caddyfile").includes(moved));
}

/** A member's trust changes only when they confirm a list, and their own decisions stand. */
async function changeFounders(host: Terminal, member: Terminal, link: string): Promise<void> {
  const [kept, removed, denied] = [
    await addAccount(host, "kept", link),
    testAddress(2),
    await addAccount(host, "denied", link),
  ];
  const listAllowed = (): string[] =>
    JSON.parse(member.read("state/trust.json")).allow.map(({ organization }: { organization: string }) => organization);

  await member.run(`quorate trust deny ${denied}`);
  assert.match(await member.run(`quorate network admit Kept=${kept} --yes 2>&1`, 2), /USAGE_WRONG_KEY/);
  await host.run(`quorate network admit Kept=${kept} Removed=${removed} Denied=${denied} --yes`);
  assert.match(await member.run("quorate network check --job --yes 2>&1", 3), /\(Kept\): No relay lists it/);
  assert.deepEqual(listAllowed(), []);

  await member.run("quorate trust founders");
  assert.deepEqual(listAllowed(), ["Kept", "Removed"]);

  assert.match(await host.run("quorate network adopt"), /votes of 2 of the 3 founding/);
  const { proposal } = JSON.parse(
    await host.run(`quorate network admit --remove ${removed} --account kept --yes --json`),
  );
  assert.match(await host.run(`quorate network vote ${proposal} --account denied --yes`), /is adopted/);
  assert.match(await member.run("quorate trust founders 2>&1", 2), /no longer.*Removed.*haven't seen this list/s);
  await member.run("quorate trust founders");
  assert.deepEqual(listAllowed(), ["Kept"]);
}

/** Adds a key with gas beside the launcher's, and returns its address. */
export async function addAccount({ run }: Terminal, name: string, link: string): Promise<string> {
  await run(`quorate account use deployer; quorate account new ${name}`);
  return JSON.parse(await run(`quorate join ${link} --account ${name} --json`)).account;
}
