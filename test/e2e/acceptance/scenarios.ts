// The requester commands that the README and the tutorials leave out. Each scenario has its own key and state folder.
import assert from "node:assert/strict";
import { createFaucet } from "@quorate/devnet/faucet";
import { freePorts, testAddress } from "@quorate/testkit";
import { type Address, createPublicClient, type Hex, http, numberToHex } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { deployConsumer } from "../support/consumer.ts";
import { createWeakKey } from "../support/keys.ts";
import { PASSPHRASE, type Terminal } from "./terminal.ts";

/** The local market's network file. */
type Market = {
  readonly file: string;
  readonly rpc: readonly [string];
  readonly token: Address;
  readonly jobOrders: Address;
  readonly foundingProviders: readonly { readonly provider: Address }[];
};

const SQUARE = 'export default ({ args }) => ({ square: Number(args[0].split("=")[1]) ** 2 });\n';

/** Joins the market with a new, funded key, and returns its address. */
async function joinMarket({ run, home }: Terminal, market: Market): Promise<Address> {
  const address = await createWeakKey(home, "me", { passphrase: PASSPHRASE });
  await run(`quorate network add local --file "${market.file}"`);
  await fund(market, address);
  return address;
}

function fund({ rpc, token }: Market, account: Address): Promise<void> {
  const faucet = createFaucet(createPublicClient({ transport: http(rpc[0]) }), token);
  return faucet.fund([{ account, ether: "5", tokens: 5_000_000_000n }]);
}

export async function runJobInSteps(terminal: Terminal, market: Market): Promise<void> {
  const { run, write } = terminal;
  await joinMarket(terminal, market);
  await run("quorate trust founders");
  write("square.js", SQUARE);

  const { rules } = JSON.parse(await run("quorate job rules square.js --arg side=7 --json"));
  assert.match(rules, /^0x[0-9a-f]{64}$/);

  const { jobId } = JSON.parse(await run("quorate job request square.js --arg side=7 --price 150 --json"));
  await run(`quorate job offers ${jobId}`);
  await run(`quorate job open ${jobId} --yes`);
  assert.match(await run(`quorate job watch ${jobId}`), /^You paid /m);

  assert.deepEqual(JSON.parse(await run(`quorate job result ${jobId}`)), { square: 49 });
  assert.deepEqual(JSON.parse(await run(`quorate job resume ${jobId}`)), { square: 49 });
  assert.match(await run(`quorate job settle ${jobId}`), /accepted/);

  const unwanted = JSON.parse(await run("quorate job request square.js --arg side=8 --price 150 --json"));
  assert.equal(JSON.parse(await run(`quorate job cancel ${unwanted.jobId} --json`)).providersNotified, true);
  assert.match(await run("quorate job list"), new RegExp(`^${unwanted.jobId.slice(0, 10)} .* canceled`, "m"));
}

export async function countByLink(terminal: Terminal, market: Market): Promise<void> {
  const { run, write } = terminal;
  const organizer = await joinMarket(terminal, market);
  await run("quorate trust founders");
  write("ballots.csv", "1,2\nAda,Bela\nAda,\nBela,Ada\nAbstain,\n");

  const rules = `stv "Board election" --set winners=1 candidates="Ada; Bela"`;
  const { link } = JSON.parse(await run(`quorate job announce ${rules} --json`));
  await run(`quorate job run '${link}' --data ballots.csv --price 150 --yes`);

  const { keptUntil, results } = JSON.parse(await run(`quorate check '${link}' --json`));
  assert.deepEqual(results[0].caveats, []);
  assert.match(results[0].sentence, new RegExp(`Account ${organizer} ran it`));
  assert.ok(keptUntil > Date.now() / 1_000 + 360 * 86_400, "the market's relays keep a paid result for a year");
}

export async function runBatches(terminal: Terminal, market: Market): Promise<void> {
  const { run, read, write } = terminal;
  await joinMarket(terminal, market);
  await run("quorate trust accept anyone");
  write("square.js", SQUARE);
  write("sides.csv", "side\n11\n12\n");

  await run("quorate job map square.js --each sides.csv --price 150 --out results --yes");
  assert.match(read("results/results.csv"), /\b121\b.*\b144\b/s);

  await run("quorate job repeat square.js --arg side=111 --price 150 --budget 700 --publish site --yes");
  await run("grep -r 12321 site");
}

export async function runProject(terminal: Terminal, market: Market): Promise<void> {
  const { run, write } = terminal;
  await joinMarket(terminal, market);
  await run("quorate trust founders");
  await run("mkdir -p scripts data node_modules/square");
  write("node_modules/square/index.js", "module.exports = (side) => side ** 2;\n");
  write(
    "scripts/area.ts",
    'import square from "square";\nconsole.log(square(require("../data/side.json") as number));\n',
  );
  write("data/side.json", "13");

  assert.equal((await run("quorate job run scripts/area.ts --data data --price 150 --yes")).trim(), "169");
}

export async function orderJob(terminal: Terminal, market: Market): Promise<void> {
  const { run, write } = terminal;
  await joinMarket(terminal, market);
  write("square.py", 'from quorate_abi import *\nwrite_result("uint256", [read_input("uint256")[0] ** 2])\n');
  assert.match(await run("quorate order try square.py --types uint256 --values [5] --returns uint256"), /\["25"\]/);
  const programId = (await run("quorate order publish square.py")).trim() as Hex;

  const privateKey = generatePrivateKey();
  const providers = market.foundingProviders.map(({ provider }) => provider);
  await fund(market, privateKeyToAddress(privateKey));
  const consumer = await deployConsumer({
    ...market,
    rpc: market.rpc[0],
    privateKey,
    providers,
    maxPrice: 150_000_000n,
  });
  await run(`quorate order deposit 1000 --for ${consumer.address}`);
  await run("quorate order deposit 1000");

  // The failed callback leaves something to retry.
  await consumer.setPaused(true);
  const orderId = await consumer.place(programId, numberToHex(9, { size: 32 }));
  assert.equal(JSON.parse(await run(`quorate order keep ${orderId} --json`)).status, "delivered");
  assert.equal(await consumer.getResult(orderId), undefined);

  await consumer.setPaused(false);
  await run(`quorate order retry ${orderId}`);
  assert.equal(await consumer.getResult(orderId), numberToHex(81, { size: 32 }));

  assert.match(await run(`quorate order show ${orderId}`), /delivered/i);
  assert.match(await run("quorate order list"), new RegExp(orderId.slice(0, 10)));
  await run("quorate order withdraw all");
}

export async function deployMarket({ run, read, start }: Terminal, { rpc, token }: Market): Promise<void> {
  const port = await freePorts(1);
  const relay = `--relay http://127.0.0.1:${port} --start-relay ${port}`;
  const deployment = start(`network deploy own --rpc ${rpc[0]} --token ${token} ${relay} --yes`.split(" "));
  await deployment.waitFor(/The relay at \S+ serves it/);
  assert.equal((await deployment.stop()).code, 0);

  await run("quorate network use own");
  assert.match(await run("quorate network list"), /\bown\b/);
  assert.match(await run("quorate network deploy-draws"), /draw registry is at 0x/);
  assert.match(await run("quorate network deploy-orders"), /order contract is at 0x/);
  assert.match(await run("quorate network verify-bytecode"), /is the job market, confirmed/);
  assert.equal(JSON.parse(await run("quorate network export")).market, JSON.parse(read("own.network.json")).market);
}

export async function writePrograms(terminal: Terminal, market: Market): Promise<void> {
  const { run, write } = terminal;
  const author = await joinMarket(terminal, market);

  await run("quorate package init own");
  await run("quorate package build own");
  await run("quorate package run own");
  assert.match(await run("quorate package inspect own"), /SHA-256/);
  assert.match(await run("quorate package price own"), /tUSD +Ember Grid/);

  const description = JSON.parse(await run("quorate program show draw --json"));
  write("lottery.json", JSON.stringify({ ...description, name: "lottery", title: "Lottery" }));
  write("lottery.js", SQUARE);
  await run("quorate program publish lottery.js lottery.json");
  await run("quorate program remove lottery");
  assert.doesNotMatch(await run("quorate program list"), /^\s*lottery\b/m);
  await run(`quorate program add lottery --author ${author}`);
  assert.equal(await run("quorate program show lottery --source"), SQUARE);
}

export async function manageAccounts({ run }: Terminal, market: Market): Promise<void> {
  await run(`quorate network add local --file "${market.file}"
    echo ${generatePrivateKey()} | quorate account import me
    quorate devnet fund --amount 5000`);

  await run("quorate account new second");
  await run(`quorate account connect treasury --safe ${testAddress(1)}`);
  assert.match(await run("! quorate account trust-signer treasury 2>&1"), /^USAGE_SIGNER/m);
  await run("quorate account use me");
  await run("quorate account deposit 500");
  await run("quorate account withdraw 123");
  assert.match(await run("quorate account show"), /\b377\b/);
  // Only a provider that was caught has bonds to claim.
  assert.match(await run("quorate account claim 1 2>&1", 4), /^QUARANTINE_NOT_CLAIMABLE/m);

  assert.match(await run("quorate provider list"), /Ember Grid/);
  await run(`quorate trust allow ${testAddress(2)} --organization "Example Lab"`);
  await run(`quorate trust deny ${testAddress(3)} --reason "Too slow"`);
  assert.match(await run("quorate trust show"), /Example Lab.*Too slow/s);
  await run(`quorate trust forget ${testAddress(3)}`);
  assert.doesNotMatch(await run("quorate trust show"), /Too slow/);

  await run("quorate backup copy");
  await run("quorate restore copy --home restored");
  assert.match(await run("quorate account list --home restored"), /\bme\b.*\bsecond\b.*\btreasury\b/s);
  assert.match(await run("source <(quorate completion bash); complete -p quorate"), /^complete /);
}
