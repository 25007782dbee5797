// Founders replace a market's test keys with a ceremony's, and its server and data provider follow without a command.
import assert from "node:assert/strict";
import { testAddress } from "@quorate/testkit";
import { DEFINITION } from "../presets/data-provider.ts";
import { freePorts } from "../support/free-ports.ts";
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

  await agent.waitFor(/restarting with the market's new query keys.*Answering at/s);
  const read = async (address: string): Promise<string> => await (await fetch(address)).text();
  const verifier = JSON.parse(await read(`${url}/network.json`)).verifierAddresses["sealed-answer"];
  assert.notEqual(verifier, launched.verifierAddresses["sealed-answer"]);
  assert.match(await read(`${harborUrl}/v1/info`), new RegExp(verifier, "i"));
  await Promise.all([agent.stop(), server.stop()]);
}
