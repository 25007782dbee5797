import assert from "node:assert/strict";
import { termsOf, utf8 } from "@quorate/core/internal";
import { declineSeat } from "@quorate/sdk/internal/actions";
import { createTestClient, hexToBytes, http } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { dollars } from "../../../packages/devnet/src/organizations.ts";
import { getPlace, scriptedProvider } from "../../integration/sdk/scripted-provider.ts";
import { realDraw } from "../../integration/sdk/unfair-jobs.ts";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { checkPage, savePicture } from "./support/looks.ts";
import { marketClient, seedRequester } from "./support/seed.ts";

const BOND = 150;

/** A provider whose steps the test takes, so the job can't move on before the page was looked at. */
async function seedProvider(market: WebMarket) {
  const { chainId, market: address } = market.network;
  const key = generatePrivateKey();
  const account = privateKeyToAccount(key);
  const client = marketClient(market, address, key);
  const chain = {
    client: () => client,
    account: () => account,
    test: createTestClient({ mode: "hardhat", transport: http(market.rpc) }),
    mint: () => market.fund(account.address, BOND),
    token: market.token,
    domain: { chainId, market: address },
  };
  const options = { deposit: dollars(BOND), maxBondPerSeat: dollars(BOND) };
  return { ...(await scriptedProvider(chain, market.relays, 0, options)), client };
}

test("a running job shows each provider's steps, a spare that steps in, and a liar once it's known", async ({
  visit,
  market,
}) => {
  const [liar, quitter] = [await seedProvider(market), await seedProvider(market)];
  const scripted = [liar, quitter].map(({ address }) => ({ provider: address, organization: address }));
  const { sdk, user } = await seedRequester(market, [...scripted, ...market.providers.slice(0, 4)]);
  const wishes = { token: market.token, priceCeiling: dollars(150), bond: dollars(BOND), seats: 5, spares: 1 };
  const job = await sdk.requestJob({ prepared: realDraw(), wishes, label: "Spring raffle" });
  const { jobId, request } = job;
  await Promise.all([liar, quitter].map((provider) => provider.offer(job, { price: dollars(0.01) })));
  const offers = [];
  for await (const offer of sdk.collectOffers(jobId, { timeoutMs: 120_000 })) {
    offers.push(offer);
    if ((await sdk.selectOffers(jobId, offers)).chosen.length === 6) break;
  }
  await sdk.openJob(jobId, await sdk.selectOffers(jobId, offers));
  const { record } = await sdk.resume(jobId);
  assert.ok(record.selection);
  const terms = termsOf(request, record.selection.spares, record.selection.offers);
  const [liarPlace, quitterPlace] = [getPlace(record, liar.address), getPlace(record, quitter.address)];

  const { page, open } = await visit({ user: await user() });
  await open(`#/jobs/${jobId}`);
  const lanes = page.getByRole("list", { name: "Providers", exact: true }).getByRole("listitem");
  const [dune, spare] = [lanes.filter({ hasText: "Dune Data" }), lanes.filter({ hasText: "Borealis Labs" })];
  await expect(dune).toContainText(/Locking in its answer|Answer locked in/);
  await expect(lanes.nth(liarPlace)).toContainText("Computing");
  await expect(spare).toContainText("Spare, standing by");

  await declineSeat(quitter.client, { jobId, terms, place: quitterPlace });
  await expect(lanes.nth(quitterPlace)).toContainText("Declined the job");
  await expect(spare).toContainText(`Stepped in for ${quitter.address.slice(0, 6)}`, { ignoreCase: true });
  await expect(page.getByRole("heading", { name: "They're working on it" })).toBeVisible();
  await checkPage(page, "job-running");
  await expect(dune, "changing the theme loses no progress").not.toContainText("Computing");

  const vote = liar.vote(jobId, hexToBytes(record.packageKey), utf8("Gus wins"));
  await liar.commit(terms, liarPlace, vote);
  await expect(dune).toContainText(/Revealing its answer|Answer revealed|Agrees/);
  await expect(lanes.nth(liarPlace), "nobody knows yet").toContainText("Answer locked in");
  await savePicture(page, "job-revealing");
  await liar.publishOpening(liarPlace, vote);
  await expect(lanes.nth(liarPlace)).toContainText("Gave a different answer");

  const agreement = page.getByRole("region", { name: "Agreement" });
  await expect(agreement).toContainText(/^4 of 5 providers agreed.*Borealis Labs.*Gave a different answer/);
  // 8 + 9 + 10 + 11 cents, and the settlement fee.
  await expect(page.getByText(/^You paid/)).toHaveText(
    `You paid ${(0.38 + Number(request.carrierFee) / 1e6).toFixed(2)} tUSD`,
  );
  await savePicture(page, "job-with-liar");
});
