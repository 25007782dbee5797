// Launches a market with the commands of the launch guide, and changes none of its settings.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chainOf } from "@quorate/chain/internal";
import type { MarketDomain } from "@quorate/core";
import { freePorts } from "@quorate/testkit";
import type { Address, Hex } from "viem";
import { generatePrivateKey } from "viem/accounts";
import type { Actor } from "../../../packages/devnet/src/processes.ts";
import { bundledDevnet, currentPrograms } from "../../../scripts/lib/programs.ts";
import { createWeakKey } from "../../../test/e2e/support/keys.ts";
import { startAnvil } from "../../../test/integration/chain/anvil.ts";

type Member = {
  readonly name: string;
  readonly home: string;
  readonly address: Address;
  readonly privateKey: Hex;
  readonly ip: string;
};

export type LaunchedMarket = {
  readonly domain: MarketDomain;
  /** The admitted accounts. */
  readonly members: readonly Address[];
  /** The state folder of the member who runs the relay. */
  readonly relayHome: string;
  readonly agents: readonly Actor[];
  /** Answers each `Round` with a `RoundResult`. */
  readonly requester: Actor;
  readonly relay: Actor;
  /** Starts the relay again after it was stopped. */
  startRelay(): Promise<Actor>;
};

const NETWORK = "optimism-sepolia";
const FOUNDERS = ["Aurora", "Borealis", "Cirrus"] as const;
const PASSPHRASE = "a throwaway phrase";
const START_TIMEOUT_MS = 600_000;
const GAS_WEI = 10n ** 20n;

/** Runs `use` on a market of three founders, one relay and an admitted requester. All their files are in `folder`. */
export async function withLaunchedMarket<T>(folder: string, use: (market: LaunchedMarket) => Promise<T>): Promise<T> {
  const { startActor, waitForLine } = await bundledDevnet();
  const main = join(await currentPrograms(), "main.js");
  const { chainId, blockMs } = chainOf(NETWORK) ?? assert.fail();
  const anvil = await startAnvil("--chain-id", String(chainId));
  const actors: Actor[] = [];
  // `launch` writes into its working directory.
  process.chdir(folder);

  const start = ({ name, home, ip }: Member, args: readonly string[], script = main): Actor => {
    const preload = new URL(`own-machine.mjs?address=${ip}`, import.meta.url).href;
    const env = { QUORATE_HOME: home, QUORATE_PASSPHRASE: PASSPHRASE };
    const logFile = join(folder, "logs", `${actors.length}-${name}.log`);
    actors.push(startActor({ name, main: script, args, preload, env, logFile }));
    return actors.at(-1) as Actor;
  };

  const run = async (member: Member, line: string): Promise<string> => {
    const { exited, logFile } = start(member, line.split(" "));
    const { code } = await exited;
    const log = readFileSync(logFile, "utf8");
    assert.equal(code, 0, `${member.name}: quorate ${line}\n${log}`);
    return log;
  };

  const startServer = async (member: Member, line: string, readyLine: string): Promise<Actor> => {
    const actor = start(member, line.split(" "));
    await waitForLine(actor, readyLine, START_TIMEOUT_MS);
    return actor;
  };

  try {
    const members = await Promise.all([...FOUNDERS, "Lender"].map((name, index) => createMember(folder, name, index)));
    const [host, , , lender] = members as [Member, Member, Member, Member];
    const founders = members.slice(0, FOUNDERS.length);
    for (const { address } of members) await anvil.test.setBalance({ address, value: GAS_WEI });
    await anvil.test.setIntervalMining({ interval: blockMs / 1_000 });

    // Two URLs count as two endpoints, which must agree.
    const rpc = `--rpc ${anvil.url} ${anvil.url.replace("127.0.0.1", "localhost")}`;
    const url = `http://127.0.0.1:${await freePorts(1)}`;
    const launched = await run(host, `launch ${NETWORK} ${rpc} --url ${url} --public-rpc ${anvil.url} --yes --json`);
    const { link, market } = JSON.parse(launched.trimEnd().split("\n").at(-1) ?? "");

    const named = founders.map(({ name, address }) => `${name}=${address}`).join(" ");
    await run(host, `network admit ${named} ${lender.address} --yes`);
    const startRelay = (): Promise<Actor> => startServer(host, "serve", "Members join with");
    const relay = await startRelay();

    const enter = async (member: Member, role = ""): Promise<void> => {
      await run(member, `join ${link} ${rpc} ${role}--yes`);
      await run(member, "trust founders");
    };
    const startAgent = async (founder: Member): Promise<Actor> => {
      await enter(founder, `--provider --name ${founder.name} --no-start `);
      return await startServer(founder, "provider start", "Ready for jobs");
    };
    const [agents] = await Promise.all([Promise.all(founders.map(startAgent)), enter(lender)]);

    const script = fileURLToPath(new URL("requester-process.ts", import.meta.url));
    const requester = start(lender, [NETWORK, lender.privateKey], script);
    await waitForLine(requester, "connected", START_TIMEOUT_MS);

    return await use({
      domain: { chainId, market },
      members: members.map(({ address }) => address),
      relayHome: host.home,
      agents,
      requester,
      relay,
      startRelay,
    });
  } finally {
    await Promise.all(actors.filter((actor) => actor.alive()).map((actor) => actor.stop()));
    await anvil.stop();
  }
}

async function createMember(folder: string, name: string, index: number): Promise<Member> {
  const home = join(folder, name);
  const privateKey = generatePrivateKey();
  const address = await createWeakKey(home, "main", { passphrase: PASSPHRASE, privateKey });
  return { name, home, address, privateKey, ip: `127.0.0.${index + 2}` };
}
