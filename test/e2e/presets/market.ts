// Launches a market of three providers with the installed package, as docs/operate describes.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { ChainProfile } from "@quorate/chain";
import type { Address } from "viem";
import { freePorts } from "../support/free-ports.ts";
import { createUser, type Finished, type Running, type User } from "../support/user.ts";
import { startBeaconRelay } from "./beacon.ts";
import { type Chain, startChain } from "./chain.ts";

/** The most that one command may take, on the slowest chain. */
export const TIMEOUT_MS = 1_200_000;

/** Someone with a state folder and a key. A command line is split at its spaces. */
export type Member = {
  readonly name: string;
  readonly address: Address;
  /** Fails unless the command succeeds. */
  run(line: string): Promise<Finished>;
  start(line: string): Running;
};

export type Market<Name extends string> = {
  /** Where all commands run. */
  readonly folder: string;
  readonly chain: Chain;
  readonly contracts: { readonly market: Address; readonly jobOrders: Address };
  readonly providers: readonly Member[];
  /** Two of the providers. Keepers never go idle, so the third one isn't one. */
  readonly keepers: readonly Member[];
  readonly agents: readonly Running[];
  readonly requesters: Readonly<Record<Name, Member>>;
};

/** Launches a market that these requesters have joined. It ends with the test. */
export async function launchMarket<Name extends string>(
  t: TestContext,
  preset: ChainProfile,
  names: readonly Name[],
): Promise<Market<Name>> {
  const user = await createUser();
  t.after(() => user.stop());

  const [host, providers, requesters] = await Promise.all([
    createMember(user, "host"),
    Promise.all(["one", "two", "three"].map((name) => createMember(user, name))),
    Promise.all(names.map((name) => createMember(user, name))),
  ]);
  const accounts = [host, ...providers, ...requesters].map(({ address }) => address);
  const chain = await startChain(t, preset, accounts);
  const getRpc = async (): Promise<string> => `--rpc ${(await chain.addEndpoints()).join(" ")}`;

  const port = await freePorts(1 + providers.length);
  const founders = providers.map(({ name, address }) => `${name}=${address}`).join(" ");
  const settings = `--token ${chain.token.symbol} --relay http://127.0.0.1:${port} --founding-provider ${founders}`;
  await host.run(`network deploy test ${await getRpc()} ${settings} --yes`);
  await host.start(`relay start --port ${port}`).waitFor(new RegExp(`:${port}`));

  const keepers = providers.slice(0, 2);
  const beaconRelay = await startBeaconRelay(t);
  const joinMarket = async (member: Member): Promise<void> => {
    await member.run(`network add test --file test.network.json ${await getRpc()} --beacon-relay ${beaconRelay}`);
  };
  const startProvider = async (provider: Member, index: number): Promise<Running> => {
    await joinMarket(provider);
    await provider.run(`provider setup --name ${provider.name} --health-port ${port + 1 + index} --yes`);
    if (keepers.includes(provider)) enableKeeper(join(user.folder, provider.name));

    const agent = provider.start("provider start");
    await agent.waitFor(/agent_ready/);
    return agent;
  };
  const addRequester = async (requester: Member): Promise<void> => {
    await joinMarket(requester);
    // An allow list would tell the requester that there's no fourth provider.
    await requester.run("trust accept anyone");
  };
  const [agents] = await Promise.all([Promise.all(providers.map(startProvider)), ...requesters.map(addRequester)]);

  return {
    folder: user.folder,
    chain,
    contracts: JSON.parse(readFileSync(join(user.folder, "test.network.json"), "utf8")),
    providers,
    keepers,
    agents,
    requesters: Object.fromEntries(requesters.map((member) => [member.name, member])) as Record<Name, Member>,
  };
}

async function createMember(user: User, name: string): Promise<Member> {
  const env = { QUORATE_HOME: join(user.folder, name), QUORATE_PASSPHRASE: "a throwaway phrase" };
  const options = { env, timeoutMs: TIMEOUT_MS };
  const run = async (line: string): Promise<Finished> => {
    const finished = await user.quorate(line.split(" "), options);
    assert.equal(finished.code, 0, `${name}: quorate ${line}\n${finished.log}`);
    return finished;
  };

  const { address } = JSON.parse((await run("account new me --json")).stdout);
  return { name, address, run, start: (line) => user.start(line.split(" "), options) };
}

function enableKeeper(home: string): void {
  const file = join(home, "provider", "policy.json");
  const policy = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...policy, keeper: { enabled: true } }));
}
