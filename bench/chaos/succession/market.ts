// A launched market on a testnet's presets, whose members type commands into the installed package.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { type ChainProfile, chainOf } from "@quorate/chain/internal";
import { freePorts } from "@quorate/testkit";
import { type Address, getAddress, parseEther, parseGwei } from "viem";
import { createParty, type Party } from "../../../test/e2e/launch/guide.ts";
import { createAuthorityFile, writeRecords } from "../../../test/e2e/launch/play.ts";
import { type Chain, type Scope, startChain } from "../../../test/e2e/presets/chain.ts";
import { PASSPHRASE } from "../../../test/e2e/presets/member.ts";
import { createUser, type Running, type User } from "../../../test/e2e/support/user.ts";

export const PRESET: ChainProfile = chainOf("optimism-sepolia") ?? assert.fail();

export const BASE_FEE: bigint = parseGwei("0.005");

/** Test dollars for one coin. */
export const COIN_RATE = 3_000n;

export const FAUCET: bigint = parseEther("0.05");

export type Member = Party & { readonly address: Address; start(words: string): Running };

export type Provider = Member & { readonly agent: Address; readonly process: Running };

export type Server = { readonly url: string; readonly process: Running };

/** A market on any chain. */
export type Launched = {
  readonly link: string;
  readonly address: Address;
  readonly token: Address;
  /** The RPC URLs that its servers give to browsers, separated by spaces. */
  readonly publicRpc: string;
  readonly firstServer: Server;
};

export type Market = Launched & {
  readonly chain: Chain;
  readonly launcher: Member;
  /** Creates an account with a faucet's gas. */
  addMember(name: string): Promise<Member>;
};

export async function launchMarket(scope: Scope): Promise<Market> {
  const user = await createUser();
  scope.after(() => user.stop());
  const chain = await startChain(scope, PRESET, []);
  chain.setBaseFee(BASE_FEE);
  const authority = createAuthorityFile(user);

  const addMember = async (name: string): Promise<Member> => {
    const party = await createParty(user, chain, name, new Map(), authority);
    const { address } = JSON.parse(await party.run("quorate account new main --json"));
    await chain.anvil.test.setBalance({ address, value: FAUCET });
    return toMember(user, party, address);
  };

  const launcher = await addMember("Aurora");
  return { ...(await launch(launcher, chain.anvil.url)), chain, launcher, addMember };
}

export function toMember(user: User, party: Party, address: Address): Member {
  const options = { cwd: party.folder, env: { ...party.env, QUORATE_PASSPHRASE: PASSPHRASE } };
  return { ...party, address, start: (words) => user.open(`quorate ${words}`, options) };
}

export async function launch(launcher: Member, publicRpc: string): Promise<Launched> {
  const url = await findUrl();
  const line = `launch ${PRESET.name} --rpc $RPC --url ${url} --public-rpc ${publicRpc}`;
  const { link, market: address, token } = JSON.parse(await launcher.run(`quorate ${line} --yes --json`));

  const firstServer = await startServer({ publicRpc }, launcher, url);
  return { link, address, token, publicRpc, firstServer };
}

export async function startServer(
  { publicRpc }: Pick<Launched, "publicRpc">,
  operator: Member,
  given?: string,
): Promise<Server> {
  const url = given ?? (await findUrl());
  const process = operator.start(`serve --url ${url} --public-rpc ${publicRpc}`);
  await process.waitFor(/Members join with/);
  return { url, process };
}

/** Replaces a server with one that accepts requests and never answers. Returns what ends it. */
export async function hangServer({ url, process }: Server): Promise<() => void> {
  await process.kill();
  const silent = createServer(() => {}).listen(Number(new URL(url).port), "127.0.0.1");
  await once(silent, "listening");
  return () => silent.close().closeAllConnections();
}

export async function joinAsRequester({ link }: Launched, member: Member): Promise<void> {
  await member.run(`quorate join ${link} --rpc $RPC --yes; quorate trust founders`);
}

export async function joinAsProvider({ link }: Launched, member: Member): Promise<Provider> {
  const role = `--provider --name ${member.name} --coin-rate ${COIN_RATE}`;
  await member.run(`quorate join ${link} --rpc $RPC ${role} --no-start --yes; quorate trust founders`);

  const process = member.start("provider start");
  await process.waitFor(/Ready for jobs/);

  const read = (path: string) => JSON.parse(readFileSync(join(member.home, path), "utf8"));
  const { address } = read(`keys/${read("provider/provider.json").agentKey}.json`);
  return { ...member, agent: getAddress(`0x${address.slice(-40)}`), process };
}

export async function joinAsDataProvider({ link }: Launched, member: Member): Promise<Server> {
  const url = await findUrl();
  writeRecords(member);

  const role = `--data-provider payroll.json --name ${member.name} --url ${url}`;
  await member.run(`quorate join ${link} --rpc $RPC ${role} --no-start --yes`);
  await member.run(
    "quorate data-provider mapping payroll.csv --attribute income > mapping.json; " +
      "quorate data-provider import payroll.csv --mapping mapping.json --as-of $(date -u +%F) --yes",
  );

  const process = member.start("data-provider start");
  await process.waitFor(/Answering at/);
  return { url, process };
}

/** Names members as founders, for `network admit`. */
export function nameAll(members: readonly Member[]): string {
  return members.map(({ name, address }) => `${name}=${address}`).join(" ");
}

/** The first founder proposes a change. Only the last one's vote may adopt it. */
export async function voteFor(change: string, [proposer, ...others]: readonly [Member, ...Member[]]): Promise<void> {
  let tally = JSON.parse(await proposer.run(`quorate network admit ${change} --yes --json`));
  for (const voter of others) {
    assert.equal(tally.isAdopted, false);
    tally = JSON.parse(await voter.run(`quorate network vote ${tally.proposal} --yes --json`));
  }
  assert.equal(tally.isAdopted, true);
}

/** The first run shows the list, and the second confirms it. */
export async function confirmFounders(members: readonly Member[]): Promise<void> {
  await Promise.all(members.map((member) => member.run("quorate trust founders || quorate trust founders")));
}

async function findUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePorts(1)}`;
}
