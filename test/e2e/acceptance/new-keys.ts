// Founders replace a market's test keys with a ceremony's, and its data provider moves to them with one command.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts, testAddress, until } from "@quorate/testkit";
import { DEFINITION } from "../presets/data-provider.ts";
import type { User } from "../support/user.ts";
import { addAccount } from "./launch.ts";
import { openTerminal } from "./terminal.ts";

export async function voteForKeys(user: User, rpc: string, ceremony: string): Promise<void> {
  const [host, harbor] = [openTerminal(user, "founders"), openTerminal(user, "harbor")];
  const port = await freePorts(2);
  const [url, harborUrl] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${port + 1}`];

  const launched = JSON.parse(await host.run(`quorate launch keys --rpc ${rpc} --url ${url} --yes --json`));
  const [a, b] = [await addAccount(host, "a", launched.link), await addAccount(host, "b", launched.link)];
  await host.run(`quorate network admit A=${a} B=${b} C=${testAddress(3)} --yes`);
  const server = host.start(["serve"]);
  await server.waitFor(/Members join with/);

  harbor.write("payroll.json", JSON.stringify(DEFINITION));
  const role = `--data-provider payroll.json --name Harbor --url ${harborUrl}`;
  await harbor.run(`quorate join ${launched.link} --rpc ${rpc} ${role} --no-start --yes`);
  const agent = harbor.start(["data-provider", "start"]);
  await agent.waitFor(/Answering at/);

  const { proposal } = JSON.parse(
    await host.run(`quorate network vote --ceremony ${ceremony} --account a --yes --json`),
  );
  const vote = `quorate network vote ${proposal} --account b --yes`;
  assert.match(await host.run(`${vote} 2>&1`, 2), /name their ceremony/);
  assert.match(await host.run(`${vote} --ceremony ${ceremony}`), /is adopted/);

  await agent.waitFor(/The market has new proving keys/);
  const read = async (address: string): Promise<string> => await (await fetch(address)).text();
  const readVerifier = async () => JSON.parse(await read(`${url}/network.json`)).verifierAddresses["sealed-answer"];

  // The server follows the chain on its own schedule.
  const isServed = async (): Promise<boolean> =>
    (await readVerifier()) !== launched.verifierAddresses["sealed-answer"] &&
    (await fetch(`${url}/keys/phase1.ptau`, { method: "HEAD" })).ok;
  await until(isServed, { timeoutMs: 120_000, everyMs: 3_000, what: "the new keys at the server" });
  const verifier = await readVerifier();
  assert.doesNotMatch(await read(`${harborUrl}/v1/info`), new RegExp(verifier, "i"));
  const [, health] = await agent.waitFor(/health at (\S+)\/health/);
  assert.match(await read(`${health}/metrics`), /^quorate_domain_keys_replaced\S* 1$/m);
  assert.match(await harbor.run("quorate data-provider status 2>&1"), /new proving keys/);

  assert.match(await harbor.run("quorate data-provider setup --yes 2>&1"), /verifying the proving keys/);
  await agent.waitFor(/restarting with the proving keys(?:(?!verifying).)*Answering at/s);
  assert.match(await read(`${harborUrl}/v1/info`), new RegExp(verifier, "i"));
  assert.doesNotMatch(await harbor.run("quorate data-provider status 2>&1"), /new proving keys/);
  await agent.stop();

  // As after an upgrade: keys that were adopted unverified, without their phase 1.
  const { home } = harbor;
  for (const path of ["domain/data/verified-keys", "ceremonies"]) rmSync(join(home, path), { recursive: true });
  const upgraded = harbor.start(["data-provider", "start"]);
  await upgraded.waitFor(/verifying the proving keys.*Answering at/s);
  await Promise.all([upgraded.stop(), server.stop()]);

  const keys = join(
    home,
    "domain",
    JSON.parse(readFileSync(join(home, "domain/domain.json"), "utf8")).prover.artifactsDir,
  );
  const published = JSON.parse(readFileSync(join(keys, "sealed-answer.json"), "utf8"));
  const startWith = (changes: object): Promise<string> => {
    writeFileSync(join(keys, "sealed-answer.json"), JSON.stringify({ ...published, ...changes }));
    return harbor.run("quorate data-provider start 2>&1", 4);
  };
  assert.match(await startWith({ IC: published.IC.toReversed() }), /failed verification.*isn't its own/s);
  assert.match(await startWith(removeBlinding(join(keys, "sealed-answer.zkey"))), /failed verification.*delta1/s);
}

/** Zeroes the point that randomizes a proof, and returns the hash that its makers would publish. */
function removeBlinding(path: string): object {
  const delta = 40 + 468;
  const key = readFileSync(path).fill(0, delta, delta + 64);
  writeFileSync(path, key);
  return { provingKeySha256: hash("sha256", key) };
}
