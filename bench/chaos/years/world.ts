// The market that ages, with its members and their processes.
import assert from "node:assert/strict";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Address, Hex } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { root } from "../../../scripts/lib/workspace.ts";
import { createParty } from "../../../test/e2e/launch/guide.ts";
import { createAuthorityFile } from "../../../test/e2e/launch/play.ts";
import type { Scope } from "../../../test/e2e/presets/chain.ts";
import { PASSPHRASE } from "../../../test/e2e/presets/member.ts";
import { createWeakKey } from "../../../test/e2e/support/keys.ts";
import { createUser, type Running, type User } from "../../../test/e2e/support/user.ts";
import { type Launched, launch, type Member, toMember } from "../succession/market.ts";
import { type AgingChain, startAgingChain } from "./chain.ts";
import { withClock } from "./clock.ts";
import { Tally } from "./tally.ts";

export type Owner = Member & { readonly privateKey: Hex };

export type World = Launched & {
  readonly user: User;
  readonly chain: AgingChain;
  readonly tally: Tally;
  readonly queryMarket: Address;
  readonly jobOrders: Address;
  /** Runs the server, and is no founder. */
  readonly launcher: Owner;
  /** Agents, by their owner's name. */
  readonly agents: Map<string, Running>;
  addMember(name: string): Promise<Owner>;
};

export async function createWorld(scope: Scope, say: (line: string) => void): Promise<World> {
  const machine = await createUser();
  scope.after(() => machine.stop());
  // The SDK takes viem from the project that it's in.
  symlinkSync(join(root, "node_modules/viem"), join(machine.installation, "../viem"));

  const chain = await startAgingChain(scope);
  const user = withClock(machine, chain.getAheadMs);
  const authority = createAuthorityFile(user);

  const addMember = async (name: string): Promise<Owner> => {
    const party = await createParty(user, chain, name, new Map(), authority);
    const privateKey = generatePrivateKey();
    const address = await createWeakKey(party.home, "main", { passphrase: PASSPHRASE, privateKey });
    await chain.fund(address);
    return { ...toMember(user, party, address), privateKey };
  };

  const launcher = await addMember("Host");
  const market = await launch(launcher, (await chain.addEndpoints()).join(" "));
  const { queryMarket, jobOrders } = JSON.parse(await launcher.run("quorate network export"));
  const tally = new Tally(chain, say);
  return { ...market, user, chain, tally, queryMarket, jobOrders, launcher, agents: new Map(), addMember };
}

/** Starts an agent, and waits until it's ready. */
export async function startAgent(
  { agents }: World,
  owner: Member,
  kind: "provider" | "data-provider" = "provider",
): Promise<void> {
  const process = owner.start(`${kind} start`);
  agents.set(owner.name, process);
  await process.waitFor(kind === "provider" ? /Ready for jobs/ : /Answering at/);
}

/** Kills agents, as a power cut would. They can't finish or withdraw anything. */
export async function killAgents({ agents }: World, owners: readonly Member[]): Promise<void> {
  await Promise.all(owners.map(({ name }) => agents.get(name)?.kill()));
}

/** Writes a program that prints this number, and returns its file's name. */
export function writeProgram({ folder }: Member, number: number): string {
  writeFileSync(join(folder, `print-${number}.js`), `export default () => ${number};`);
  return `print-${number}.js`;
}

/** Runs a job that the providers have to deliver, and returns its ID. */
export async function runJob(requester: Member, number: number): Promise<Hex> {
  const line = `quorate job run ${writeProgram(requester, number)} --out ${number}.txt --yes --json`;
  const { jobId, verified, recomputed } = JSON.parse(await requester.run(line));

  assert.deepEqual([verified, recomputed], [true, false]);
  assert.equal(Number(await requester.run(`cat ${number}.txt`)), number);
  return jobId;
}
