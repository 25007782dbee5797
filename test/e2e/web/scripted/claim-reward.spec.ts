import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fuelFor, termsOf } from "@quorate/core";
import { findProgram, rewardOf } from "@quorate/programs";
import { newestEngine } from "@quorate/sandbox";
import { encodeCertificate, makePackage } from "@quorate/sdk";
import { type Address, bytesToHex, erc20Abi, type Hex } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { root } from "../../../../scripts/lib/workspace.ts";
import { chooseFile } from "../support/files.ts";
import { marketClient, seedRequester } from "../support/seed.ts";
import { expect, test } from "./fixtures.ts";

const ARTIFACT = join(root, "artifacts/contracts/examples/RewardDistributor.sol/RewardDistributor.json");
const TIMEOUT_MS = 120_000;
const newAddress = (): Address => privateKeyToAddress(generatePrivateKey());

test("somebody on a corrected list sees what a claim really pays, and claims it", async ({ visit, market }) => {
  const sponsorKey = generatePrivateKey();
  const sponsor = privateKeyToAddress(sponsorKey);
  await market.fund(sponsor, 1);
  const { wallet } = marketClient(market, market.network.market, sponsorKey);
  assert.ok(wallet?.account);
  const sender = { account: wallet.account, chain: wallet.chain };
  const { abi, bytecode } = JSON.parse(readFileSync(ARTIFACT, "utf8"));
  const times = { objectionTime: 0, decisionTime: 3_600, claimTime: 31_536_000 };
  const rules = { market: market.network.market, token: market.token, sponsor, quorum: 2, bond: 1n, ...times };
  const providers = [...market.providers.map(({ provider }) => provider), newAddress(), newAddress(), newAddress()];
  const mined = (hash: Hex) => market.client.waitForTransactionReceipt({ hash });
  const deployed = await mined(await wallet.deployContract({ ...sender, abi, bytecode, args: [rules, providers] }));
  const distributor = deployed.contractAddress as Address;
  await market.fund(distributor, 100);
  const call = async (functionName: string, args: readonly unknown[] = []) =>
    mined(await wallet.writeContract({ ...sender, address: distributor, abi, functionName, args }));

  const { sdk } = await seedRequester(market);
  const source = (await findProgram("reward-root")?.source()) ?? assert.fail("no reward-root");
  /** Has a list computed, makes it count, and returns its certificate. */
  const publish = async (args: readonly string[], lists: Readonly<Record<string, string>>) => {
    const limits = { fuel: fuelFor(20_000), memoryBytes: 64 * 1024 ** 2, outputBytes: 65_536, wallTimeMs: 20_000 };
    const engine = newestEngine("quickjs");
    const manifest = { version: 1, engine, program: "reward-root.js", args, env: {}, limits } as const;
    const prepared = makePackage({ manifest, files: { "reward-root.js": source, ...lists } });
    const wishes = { token: market.token, priceCeiling: 150_000_000n, seats: 3, spares: 0 };
    const { jobId, request } = await sdk.requestJob({ prepared, wishes });
    await call("agreeOn", [request.contentHash]);
    const offers = [];
    for await (const offer of sdk.collectOffers(jobId, { timeoutMs: TIMEOUT_MS })) {
      offers.push(offer);
      if ((await sdk.selectOffers(jobId, offers)).complete) break;
    }
    await sdk.openJob(jobId, await sdk.selectOffers(jobId, offers));
    const { selection, packageKey } = (await sdk.resume(jobId)).record;
    assert.ok(selection);
    await call("register", [request, termsOf(request, selection.spares, selection.offers)]);
    for await (const _ of sdk.watchJob(jobId, { signal: AbortSignal.timeout(TIMEOUT_MS) }));
    const certificate = await sdk.certify(jobId, { shows: "everything" });
    await call("propose", [jobId, packageKey, bytesToHex(certificate.result)]);
    await call("conclude");
    return certificate;
  };

  // The first list swaps two amounts, and the overpaid account claims before the correction.
  const [overpaid, underpaid] = [newAddress(), newAddress()];
  const swapped = `account,amount\n${overpaid},70\n${underpaid},30\n`;
  await publish(["decimals=6"], { "rewards.csv": swapped });
  const { amount, proof } = await rewardOf(swapped, overpaid, ["decimals=6"]);
  await call("claim", [overpaid, amount, proof]);
  const corrected = `account,amount\n${overpaid},30\n${underpaid},70\n`;
  const settings = ["decimals=6", "previous=previous.csv", "lower=allow"];
  const certificate = await publish(settings, { "previous.csv": swapped, "rewards.csv": corrected });
  const file = test.info().outputPath("certificate.json");
  writeFileSync(file, encodeCertificate(certificate));

  const claimant = await visit({ wallet: "funded" });
  const { page } = claimant;
  await claimant.open("#/check");
  await claimant.connect();
  await chooseFile(page, file);
  await page.getByLabel("Your address").fill(underpaid);
  await page.getByRole("button", { name: "Look in the list" }).click();
  const claim = page.getByRole("button", { name: "Claim", exact: true });
  await page.getByLabel("Contract that pays").fill(sponsor);
  await expect(page.getByText(/^There is no reward distributor at/)).toBeVisible();
  await expect(claim).toBeDisabled();

  await page.getByLabel("Contract that pays").fill(distributor);
  await expect(page.getByText(/^A claim pays 30\.00\s\S+ now\.$/)).toBeVisible();
  await expect(page.getByText(/^This list can't pay the remaining 40\.00\s/)).toBeVisible();
  await claim.click();
  await expect(page.getByText(/^The contract paid 30\.00\s/)).toBeVisible();
  await expect(claim).toBeDisabled();
  const balance = { address: market.token, abi: erc20Abi, functionName: "balanceOf", args: [underpaid] } as const;
  expect(await market.client.readContract(balance)).toBe(30_000_000n);
});
