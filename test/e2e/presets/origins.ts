// Scenarios whose data comes from the chain.
import assert from "node:assert/strict";
import { join } from "node:path";
import { testTokenAbi } from "@quorate/abi";
import { testTokenArtifact } from "@quorate/abi/artifacts";
import { type EventsRecipe, encodeCertificate, fetchOrigins } from "@quorate/sdk/internal";
import { runJob } from "@quorate/sdk/jobs";
import { connect, loadProgram } from "@quorate/sdk/node";
import { until } from "@quorate/testkit";
import { parseUnits } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { fund } from "../../integration/chain/held-tokens.ts";
import { deploy, newAddress } from "../support/holders.ts";
import type { Chain } from "./chain.ts";
import type { Market } from "./market.ts";
import { runCleanly, runJson, TIMEOUT_MS } from "./member.ts";

const TRANSFER = "Transfer(address indexed from, address indexed to, uint256 value)";
const DEPOSITED = "Deposited(address indexed token, address indexed account, address payer, uint96 amount)";
const SETTINGS = "--set total=50 decimals=6";
const SUPPLY_DIFFERS = /400 in all, but by the token's total supply they have 1000/;

/** The providers' deposits must be final. */
export async function readNarrowEndpoint({ chain, contracts, providers, requesters }: Market<"job">): Promise<void> {
  const requester = requesters.job;
  const [narrow] = await chain.addEndpoints();
  await requester.run(`network add test --rpc ${narrow} --agreement 1`);

  const source = { chainId: chain.id, contract: contracts.market, event: DEPOSITED, fromBlock: 0 };
  requester.write("recipe.json", JSON.stringify({ version: 1, kind: "events", file: "deposits.csv", ...source }));
  requester.write(
    "deposits.js",
    'import { readFileSync } from "node:fs"; print(readFileSync("deposits.csv", "utf8"));',
  );

  const { stdout } = await requester.run("job preview deposits.js --origin recipe.json");
  for (const { address } of providers) assert.match(stdout, new RegExp(address, "i"));
}

export async function rewardHolders(market: Market<"sponsor">): Promise<void> {
  const { chain } = market;
  const { sponsor } = market.requesters;
  const { contract, blocks } = await deployToken(chain);
  const source = { chainId: chain.id, contract, event: TRANSFER, block: blocks.lastMint };
  const whole: EventsRecipe = {
    version: 1,
    kind: "events",
    file: "transfers.csv",
    ...source,
    fromBlock: blocks.creation,
  };
  const oneHolder = { ...whole, fromBlock: blocks.secondMint };
  sponsor.write("whole.json", JSON.stringify(whole));
  sponsor.write("one-holder.json", JSON.stringify(oneHolder));
  sponsor.write("one-mint.json", JSON.stringify({ ...whole, fromBlock: blocks.lastMint }));

  const run = `job run holder-rewards ${SETTINGS} --price 1 --yes`;
  await sponsor.fail(`${run} --origin one-holder.json`, SUPPLY_DIFFERS);
  await sponsor.fail(`${run} --origin one-mint.json`, /ORIGIN_MISMATCH.* a balance of 100, but the token reports 400/);
  assert.equal(await chain.anvil.public.getTransactionCount({ address: sponsor.address }), 0);

  const [{ stdout }, partial] = await Promise.all([
    runCleanly(sponsor, `${run} --origin whole.json --json`),
    certifyUncompared(chain, sponsor.home, oneHolder),
  ]);
  await runCleanly(sponsor, `job certify ${JSON.parse(stdout).jobId} --show everything --out rewards.json`);
  sponsor.write("partial.json", partial);

  const providers = market.providers.map(({ address }) => address).join(" ");
  const required = `${await market.addStranger()} --program holder-rewards ${SETTINGS} --provider ${providers}`;
  const honest = await runJson(sponsor, `check rewards.json ${required} --origin whole.json`);
  assert.deepEqual([honest.verdict, honest.caveats], ["accepted", []]);

  const unfair = JSON.parse(
    (await sponsor.runAmber(`check partial.json ${required} --origin one-holder.json --json`)).stdout,
  );
  assert.match(unfair.sentence, /, but /);
  assert.match(JSON.stringify(unfair.caveats), SUPPLY_DIFFERS);
  await sponsor.fail(`check partial.json ${required} --origin whole.json`, /CERTIFICATE_REFUSED/);
}

/** Settles a job that the CLI refuses, with the checkout's SDK, which doesn't compare copies of fetched origins. */
async function certifyUncompared(chain: Chain, home: string, recipe: EventsRecipe): Promise<string> {
  const wallet = privateKeyToAccount(generatePrivateKey());
  await fund(chain.anvil.url, [chain.token], wallet.address);
  const cheater = await connect({ network: "test", home, wallet, directory: join(home, "cheater") });

  const fetched = await fetchOrigins([recipe], { rpc: [chain.anvil.url] });
  const source = { program: "holder-rewards", settings: { total: "50", decimals: "6" } };
  const pkg = await loadProgram(source, { origins: structuredClone(fetched) });
  const options = { token: chain.token.address, priceCeiling: parseUnits("1", chain.token.decimals), spares: 0 };

  const { jobId } = await runJob(cheater.client, { package: pkg, options });
  return encodeCertificate(await cheater.certify(jobId, { shows: "everything" }));
}

/** Mints 600 for one holder, then 300 and 100 for another, and waits for finality. */
async function deployToken(chain: Chain) {
  const client = await chain.addAccount();
  const token = await deploy(client, { abi: testTokenAbi, bytecode: testTokenArtifact.bytecode }, ["Club", "CLUB", 0]);
  const mint = async (to: string, amount: bigint) => Number((await token.call("mint", [to, amount])).blockNumber);

  const holder = newAddress();
  await mint(newAddress(), 600n);
  const secondMint = await mint(holder, 300n);
  const lastMint = await mint(holder, 100n);

  const isFinal = async () => (await client.public.getBlock({ blockTag: "finalized" })).number >= lastMint;
  await until(isFinal, { timeoutMs: TIMEOUT_MS, everyMs: 1_000 });
  return { contract: token.address, blocks: { creation: token.block, secondMint, lastMint } };
}
