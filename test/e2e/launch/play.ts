// Plays "Launch a market" with the installed package on a testnet's presets.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi } from "@quorate/abi";
import { chainOf } from "@quorate/chain/internal";
import { freePorts } from "@quorate/testkit";
import { type Address, erc20Abi, parseEther } from "viem";
import { root } from "../../../scripts/lib/workspace.ts";
import { type Chain, type Scope, startChain } from "../presets/chain.ts";
import { createUser, type Running, type User } from "../support/user.ts";
import { consentInBrowser } from "./browser.ts";
import { type Container, composeUp } from "./containers.ts";
import { createParty, type Party, readGuide, type Step, succeed } from "./guide.ts";

/** A market that is ready for jobs and queries. */
export type Launched = {
  readonly user: User;
  readonly chain: Chain;
  readonly getParty: (name: string) => Party;
  readonly addParty: (name: string) => Promise<Party>;
  /** By party. */
  readonly agents: Map<string, Running>;
  readonly firstServer: Readonly<Record<string, Container>>;
  readonly firstLink: string;
  readonly secondLink: string;
};

export type Figures = {
  /** All parties' commands and prompts until the market is ready, including the check. */
  readonly commands: number;
  readonly prompts: number;
  /** Lines of the guide that run anything but `quorate` or Compose, or write to a file. */
  readonly filesEdited: number;
  readonly jobDelivered: boolean;
  readonly queryVerified: boolean;
  /** In the contracts and on agents' keys after all providers have left, besides requesters' balances. In base units. */
  readonly tokensLeftBehind: number;
};

export const LINK: RegExp = /https?:\/\/\S+\/join\/[0-9a-f]{40}/;

/** @param beforeLeaving - Does more on the market, outside the guide. */
export async function playGuide(scope: Scope, beforeLeaving?: (market: Launched) => Promise<void>): Promise<Figures> {
  const user = await createUser();
  scope.after(() => user.stop());
  const chain = await startChain(scope, chainOf("optimism-sepolia") ?? assert.fail(), []);

  const port = await freePorts(3);
  const standIns = new Map([
    ["https://aurora.example", `https://localhost:${port}`],
    ["https://borealis.example", `http://127.0.0.1:${port + 1}`],
    ["https://harbor.example", `http://127.0.0.1:${port + 2}`],
    ["https://sepolia.optimism.io", chain.anvil.url],
  ]);
  const authority = createAuthorityFile(user);
  const addParty = (name: string): Promise<Party> => createParty(user, chain, name, standIns, authority);
  const parties = await Promise.all(["Aurora", "Borealis", "Cirrus", "Dorado", "Harbor", "Lender"].map(addParty));
  const getParty = (name: string): Party => parties.find((party) => party.name === name) ?? assert.fail(name);
  writeRecords(getParty("Harbor"));

  const guide = readGuide();
  const played: Step[] = [];
  const take = (section: string): readonly Step[] => {
    const steps = guide.get(section) ?? assert.fail(`the guide has no section "${section}"`);
    played.push(...steps);
    return steps;
  };
  const type = ({ party, line }: Step): Running => getParty(party).type(line);

  const [deploy, up] = take("1. Launch") as [Step, Step];
  const launching = type(deploy);
  await payFromFaucet(chain, launching);
  const firstLink = find(LINK, await succeed(launching));
  standIns.set("$LINK", firstLink);
  const firstServer = await composeUp(user, getParty(up.party), up.line);

  const agents = new Map(take("2. Join").map((step) => [step.party, type(step)]));
  for (const joining of agents.values()) await joining.waitFor(/ask a founder to admit you|Ready for jobs/);
  await succeed(agents.get("Lender") as Running);
  agents.delete("Lender");

  await Promise.all(take("3. Name the founders").map(type).map(succeed));
  for (const agent of agents.values()) await agent.waitFor(/Ready for jobs|Answering at/);

  const [secondServer] = take("4. Add a second server").map(type) as [Running];
  const [secondLink] = await secondServer.waitFor(LINK);

  const [report = ""] = await Promise.all(take("5. Check").map(type).map(succeed));
  const effort = { commands: played.length, prompts: parties.flatMap(({ prompts }) => prompts).length };

  const [register, ask] = take("Ask a query") as [Step, Step];
  const code = find(/(?<=Code )\S+(?=,)/, await succeed(type(register)));
  const asking = type(ask);
  const [, url = ""] = await asking.waitFor(/send them the link:\s+(\S+)\s/);
  const answer = await consentInBrowser(url, code, () => succeed(asking));

  await beforeLeaving?.({ user, chain, getParty, addParty, agents, firstServer, firstLink, secondLink });

  await Promise.all(take("Leave").map(type).map(succeed));
  const afterLeaving = await getParty("Lender").run("! quorate network check 2>&1");
  assert.match(afterLeaving, /\(Aurora\): It has left.*data provider \S+: It has left/s);
  assert.deepEqual(played, [...guide.values()].flat(), "the guide has commands that weren't played");

  return {
    ...effort,
    filesEdited: played.filter(({ line }) => !/^(quorate|docker compose) [^>|;]*$/.test(line)).length,
    jobDelivered: report.includes("paid for, agreed on and delivered"),
    queryVerified: /True: .*\s+The proof is verified/.test(answer),
    tokensLeftBehind: await countTokensLeft(chain, parties),
  };
}

export function find(pattern: RegExp, text: string): string {
  return pattern.exec(text)?.[0] ?? assert.fail(`${pattern} isn't in:\n${text}`);
}

/** The certificates that the parties trust. The proxy adds its own once it runs. */
export function createAuthorityFile({ folder }: User): string {
  const file = join(folder, "authorities.pem");
  const { NODE_EXTRA_CA_CERTS: inherited } = process.env;
  writeFileSync(file, inherited ? `${readFileSync(inherited, "utf8")}\n` : "");
  return file;
}

/** The data provider's own data, as its guide shows it. */
export function writeRecords({ folder }: Party): void {
  const page = readFileSync(join(root, "docs/operate/data-provider.md"), "utf8");
  writeFileSync(join(folder, "payroll.json"), find(/(?<=```json\n).*?(?=```)/s, page));
  writeFileSync(join(folder, "payroll.csv"), find(/(?<=```csv\n).*?(?=```)/s, page).replace(/^ +/gm, ""));
}

/** The only gas that anyone gets from outside: what `launch` suggests. */
async function payFromFaucet({ anvil }: Chain, launching: Running): Promise<void> {
  const [, address] = await launching.waitFor(/to your account (0x\w{40})/);
  const [, ether = ""] = await launching.waitFor(/with ([\d.]+) ETH from a faucet/);
  await anvil.test.setBalance({ address: address as Address, value: parseEther(ether) });
}

async function countTokensLeft({ anvil }: Chain, parties: readonly Party[]): Promise<number> {
  const { token, market, queryMarket, jobOrders } = JSON.parse(
    await (parties[0] as Party).run("quorate network export"),
  );
  const keys = await Promise.all(parties.map((party) => party.run("quorate account list")));
  const agents = keys
    .join("")
    .split("\n")
    .filter((line) => line.includes("agent"))
    .map((line) => find(/0x\w{40}/, line));
  assert.ok(agents.length >= 4);

  const balances = [market, queryMarket, jobOrders, ...agents].map((holder) =>
    anvil.public.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [holder] }),
  );
  const held = (await Promise.all(balances)).reduce((sum, balance) => sum + Number(balance), 0);

  // Requesters don't leave. An offer that became cheaper after their deposit leaves them a balance to withdraw.
  const jobMarket = { address: market as Address, abi: jobMarketAbi };
  const jobs = await anvil.public.getContractEvents({ ...jobMarket, eventName: "JobOpened", fromBlock: 0n });
  const requesters = new Set(jobs.map(({ args }) => args.requester as Address));
  const accounts = [...requesters].map((requester) =>
    anvil.public.readContract({ ...jobMarket, functionName: "accountOf", args: [token, requester] }),
  );
  return (await Promise.all(accounts)).reduce((left, [free]) => left - Number(free), held);
}
