// One request through the SDK, the command line and the web app, each with its own account and its own defaults.
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Flag, ZERO_ADDRESS } from "@quorate/core/internal";
import { getFunds } from "@quorate/sdk/actions";
import { connect } from "@quorate/sdk/node";
import { REQUESTS_TOPIC } from "@quorate/wire/internal";
import { type Address, isAddressEqual, parseUnits } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { DECIMALS, dollars } from "../../../packages/devnet/src/organizations.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { expect, test, type Visit } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { selectProviders } from "./support/request-form.ts";

const FUNDS = 5_000;
const PROGRAM = `export default ({ files }) =>
  ({ total: files.text("amounts.txt").trim().split("\\n").reduce((sum, line) => sum + Number(line), 0) });
`;

/** A program, its data, and whom the requester trusts. The price and every other term are left to the front end. */
type Job = {
  readonly folder: string;
  readonly program: string;
  readonly data: string;
  readonly trusted: WebMarket["providers"];
};

/** What a front end told its user, in base units. */
type Told = {
  readonly account: Address;
  readonly suggestedMaxPrice: bigint | undefined;
  readonly likelyCost: bigint | undefined;
  readonly maxTotal: bigint;
  readonly cost: bigint;
};

test("the SDK, the command line and the web app give one request the same estimate, terms and cost", async ({
  market,
  visit,
}) => {
  test.slow();
  const folder = test.info().outputPath("job");
  mkdirSync(folder, { recursive: true });
  // Exactly a full panel, so the order of offers decides nothing. The cheapest is left out, so trust has to count.
  const trusted = market.providers.slice(1);
  const job = { folder, program: join(folder, "total.js"), data: join(folder, "amounts.txt"), trusted };
  writeFileSync(job.program, PROGRAM);
  writeFileSync(job.data, "1200\n34\n");

  const frontEnds = {
    SDK: () => runWithSdk(market, job),
    "command line": () => runOnCommandLine(market, job),
    "web app": () => runInBrowser(visit, job),
  };
  const requirements = new Set<string>();
  for (const [name, run] of Object.entries(frontEnds)) {
    const { account, ...told } = await test.step(name, run);
    // Seats at 9, 10 and 11 cents, 5% of 12 for the spare, and 5% of the maximum price for settling.
    const cost = parseAmount("0.313");
    // A quarter above 11. The total covers 3 seats and then 5 at that price, each time with a spare and the fee.
    const estimate = { suggestedMaxPrice: dollars(0.14), likelyCost: cost, maxTotal: parseAmount("1.148") };
    expect.soft(told, `what the ${name} said`).toStrictEqual({ ...estimate, cost });
    expect.soft(await getSpent(market, account), `what the chain took through the ${name}`).toBe(cost);

    const requests = (await market.relays.list(REQUESTS_TOPIC)).flatMap((envelope) =>
      envelope.kind === "request" && isAddressEqual(envelope.sender, account) ? [envelope.body.request] : [],
    );
    expect.soft(requests, `what the ${name} signed`).toMatchObject([
      {
        priceCeiling: dollars(0.14),
        bond: dollars(0.14),
        carrierFee: parseAmount("0.007"),
        seats: 3,
        quorum: 2,
        spares: 1,
        shadows: 0,
        calloutBps: 1_000,
        standbyBps: 500,
        // Twice a ten-minute run and two of a minute, and then an outage of half an hour plus finality.
        commitWindow: 1_440,
        revealWindow: 1_860,
        flags: Flag.SetVotes,
        callback: ZERO_ADDRESS,
        callbackGas: 0,
      },
    ]);
    for (const { requirementsHash } of requests) requirements.add(requirementsHash);
  }
  expect(requirements.size, "one engine and one set of limits").toBe(1);
});

async function runWithSdk(market: WebMarket, { folder, program, data, trusted }: Job): Promise<Told> {
  const wallet = privateKeyToAccount(generatePrivateKey());
  await market.fund(wallet.address, FUNDS);
  const quorate = await connect({
    network: join(market.folder, "network.json"),
    wallet,
    trust: trusted.map(({ provider }) => provider),
    directory: join(folder, "sdk"),
  });
  const work = { program, data: `amounts.txt=${data}` };
  const { suggestedMaxPrice, likelyCost, maxTotal } = await quorate.estimateJob(work);
  const { text, cost, run } = await quorate.runJob({ ...work, maxPrice: suggestedMaxPrice ?? 0n });
  expect(JSON.parse(text)).toStrictEqual({ total: 1234 });
  expect(run.maxTotal).toBe(maxTotal);
  return { account: wallet.address, suggestedMaxPrice, likelyCost, maxTotal, cost };
}

async function runOnCommandLine(market: WebMarket, { folder, trusted }: Job): Promise<Told> {
  const env = { PATH: process.env.PATH, QUORATE_HOME: join(folder, "home"), QUORATE_PASSPHRASE: "only for this test" };
  const quorate = (...args: string[]) =>
    promisify(execFile)(process.execPath, [join(root, "scripts/quorate.ts"), ...args], { env, cwd: folder });
  await quorate("network", "add", "local", "--file", join(market.folder, "network.json"));
  const account: Address = JSON.parse((await quorate("account", "new", "me", "--json")).stdout).address;
  writeFileSync(join(env.QUORATE_HOME, "trust.json"), JSON.stringify({ version: 1, allow: trusted }));
  await market.fund(account, FUNDS);

  const work = ["total.js", "--data", "amounts.txt"];
  const { stderr: preview } = await quorate("job", "preview", ...work);
  const price = find(preview, /--price ([\d.]+)/);
  // With --yes, a second panel takes a flag.
  const flags = ["--price", price, "--yes", "--second-panel"];
  const { stdout, stderr } = await quorate("job", "run", ...work, ...flags);
  expect(JSON.parse(stdout)).toStrictEqual({ total: 1234 });
  return {
    account,
    suggestedMaxPrice: parseAmount(price),
    likelyCost: findAmount(preview, "would cost about"),
    maxTotal: findAmount(stderr, "second panel, at most"),
    cost: findAmount(stderr, "You paid"),
  };
}

async function runInBrowser(visit: Visit, { program, data, trusted }: Job): Promise<Told> {
  const { page, account, open, connect } = await visit({ wallet: "funded", dollars: FUNDS });
  await open("#/request");
  await connect();
  await page.locator("input[type=file]").setInputFiles([program, data]);
  await selectProviders(
    page,
    trusted.map(({ organization }) => organization),
  );
  await page.getByRole("button", { name: "Advanced" }).click();
  const suggestedMaxPrice = parseAmount(await page.getByLabel("Maximum price per provider").inputValue());
  const amounts = await page.getByRole("region", { name: "Amounts" }).textContent();
  const likelyCost = findAmount(amounts, "Likely cost");
  const start = page.getByRole("button", { name: /^Pay .+ and start$/ });
  const maxTotal = findAmount(amounts, "At most, with a second round");
  await start.click();
  const cost = findAmount(await page.getByText(/^You paid \d/).textContent(), "You paid");
  await expect(page.getByRole("region", { name: /^Result/ })).toContainText(/1\D?234/);
  return { account: account as Address, suggestedMaxPrice, likelyCost, maxTotal, cost };
}

/** What an account no longer has, in its wallet or in the market. */
async function getSpent({ client, token, network }: WebMarket, account: Address): Promise<bigint> {
  const reader = { public: client, chainId: network.chainId, market: network.market };
  const { wallet, free } = await getFunds(reader, { token, account });
  return dollars(FUNDS) - wallet - free;
}

function find(text: string, pattern: RegExp): string {
  expect(text).toMatch(pattern);
  return pattern.exec(text)?.[1] as string;
}

function findAmount(text: string | null, after: string): bigint {
  return parseAmount(find(text ?? "", new RegExp(`${after} ?([\\d,.]+)\\stUSD`)));
}

function parseAmount(text: string): bigint {
  return parseUnits(text.replaceAll(",", ""), DECIMALS);
}
