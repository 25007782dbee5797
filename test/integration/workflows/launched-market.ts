// A relay market with a signed directory, servers that hand it out, and members.
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener, request } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { FoundingProvider, NetworkFile } from "@quorate/sdk/internal";
import { type Directory, formatLink, signDeployment, signStatement } from "@quorate/sdk/internal/directory";
import { bytesToHex } from "viem";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { joinMarket, PASSPHRASE } from "../cli/scripted-market.ts";
import { temporaryFolder } from "../sdk/fixture.ts";
import type { RelayMarket } from "../sdk/relay-market.ts";

type Server = { readonly url: string; stop(): void };

export type LaunchedMarket = {
  readonly link: string;
  readonly firstServer: Server;
  /** Starts the server of account 7, a member, and signs its entry. */
  admitServer(): Promise<Server>;
  nameFounders(founders: readonly FoundingProvider[]): Promise<void>;
  redeploy(changes: Partial<NetworkFile>): Promise<void>;
  /** Returns the state folder of a new member, whose network is called `test`. */
  join(account?: number): Promise<string>;
};

export async function listen(t: TestContext, handler: RequestListener): Promise<Server> {
  const server = createServer(handler);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = (): void => server.close().closeAllConnections();
  t.after(stop);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, stop };
}

export async function launch(
  t: TestContext,
  market: RelayMarket,
  settings: Partial<NetworkFile> = {},
): Promise<LaunchedMarket> {
  const { rpc: _, relays, foundingProviders = [], ...network } = { ...market.network, ...settings };
  const [launcher, member] = [market.chain.account(0), market.chain.account(7)];
  const body = { name: "test", launcher: launcher.address, nonce: 0, network };
  const deployment = await signDeployment(body, async () => launcher, undefined);
  let directory: Directory = { version: 1, deployment, entries: [] };

  const startServer = async (operator: typeof launcher): Promise<Server> => {
    const server = await listen(t, (incoming, response) => {
      const { url, method, headers } = incoming;
      if (url === "/directory.json") return void response.end(JSON.stringify(directory));

      const forwarded = request(`${relays[0]}${url}`, { method, headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(forwarded).on("error", () => response.destroy());
      response.on("close", () => forwarded.destroy());
    });
    const entry = await signStatement(deployment, operator, { roles: [], server: server.url }, undefined);
    directory = { ...directory, entries: [...directory.entries, entry] };
    return server;
  };
  const nameFounders = async (founders: readonly FoundingProvider[]): Promise<void> => {
    const roster = await signStatement(deployment, launcher, { founders, members: [member.address] }, directory.roster);
    directory = { ...directory, roster };
  };

  const firstServer = await startServer(launcher);
  await nameFounders(foundingProviders);
  return {
    link: formatLink(firstServer.url, deployment),
    firstServer,
    nameFounders,
    admitServer: () => startServer(member),
    async redeploy(changes) {
      const changed = { ...body, network: { ...network, ...changes } };
      directory = { ...directory, deployment: await signDeployment(changed, async () => launcher, deployment) };
    },
    async join(account = 1) {
      const privateKey = bytesToHex(market.chain.account(account).getHdKey().privateKey as Uint8Array);
      const home = await temporaryFolder(t);
      await joinMarket(
        { ...market, privateKey, network: { ...market.network, ...settings, relays: [firstServer.url] } },
        home,
      );
      writeFileSync(join(home, "passphrase"), PASSPHRASE, { mode: 0o600 });
      mkdirSync(join(home, "markets", "test"), { recursive: true });
      writeFileSync(join(home, "markets", "test", "directory.json"), JSON.stringify(directory));
      return home;
    },
  };
}

/** Runs a member's command in this process. Returns its JSON, or throws an error with its code. */
export async function runCommand<Result>(home: string, words: readonly string[], log: string[] = []): Promise<Result> {
  const parts: Buffer[] = [];
  const stdout = { write: (part: string | Uint8Array) => parts.push(Buffer.from(part)) > 0 };
  const global = ["--home", home, "--passphrase-file", join(home, "passphrase"), "--json"];
  const exit = await run([...global, ...words], (json) =>
    createOutput({ json, stdout, stderr: { write: (part) => log.push(String(part)) > 0 } }),
  );

  const result = JSON.parse(Buffer.concat(parts).toString());
  if (exit !== 0) throw Object.assign(new Error(), result.error);
  return result;
}
