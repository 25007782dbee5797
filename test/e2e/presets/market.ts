// Launches a market of three providers with the installed package, as docs/operate describes.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ChainProfile } from "@quorate/chain/internal";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { freePorts } from "@quorate/testkit";
import type { Address } from "viem";
import { writeTrust } from "../../../packages/cli/src/state/trust-file.ts";
import { createUser, type Running, type User } from "../support/user.ts";
import { startBeaconRelay } from "./beacon.ts";
import { type Chain, type Scope, startChain } from "./chain.ts";
import { createMember, type Member } from "./member.ts";

export type Market<Name extends string = never> = {
  readonly user: User;
  readonly chain: Chain;
  readonly contracts: { readonly market: Address; readonly jobOrders: Address };
  readonly providers: readonly Member[];
  /** Two of the providers. Keepers never go idle, so the third one isn't one. */
  readonly keepers: readonly Member[];
  readonly agents: readonly Running[];
  readonly requesters: Readonly<Record<Name, Member>>;
  /** Returns the options that let a stranger, who has only endpoints, check a certificate. */
  addStranger(): Promise<string>;
};

/** Launches a market that these requesters have joined. It ends with the test. */
export async function launchMarket<Name extends string>(
  t: Scope,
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
    // The scenarios lock more bonds at once than a testnet's default deposit covers.
    await provider.run(`provider setup --name ${provider.name} --deposit 400 --health-port ${port + 1 + index} --yes`);
    if (keepers.includes(provider)) enableKeeper(join(user.folder, provider.name));

    const agent = provider.start("provider start");
    await agent.waitFor(/agent_ready/);
    return agent;
  };
  const addRequester = async (requester: Member): Promise<void> => {
    await joinMarket(requester);
    // An allow list would tell the requester that there's no fourth provider.
    writeTrust(requester.home, parseTrustPolicy({ version: 1, accept: "anyone" }));
  };
  const [agents] = await Promise.all([Promise.all(providers.map(startProvider)), ...requesters.map(addRequester)]);

  const contracts = JSON.parse(readFileSync(join(user.folder, "test.network.json"), "utf8"));
  return {
    user,
    chain,
    contracts,
    providers,
    keepers,
    agents,
    requesters: Object.fromEntries(requesters.map((member) => [member.name, member])) as Record<Name, Member>,
    addStranger: async () => `--home stranger --market ${contracts.market} ${await getRpc()}`,
  };
}

export function enableKeeper(home: string): void {
  const file = join(home, "provider", "policy.json");
  const policy = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...policy, keeper: { enabled: true } }));
}
