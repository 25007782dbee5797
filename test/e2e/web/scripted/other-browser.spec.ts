import assert from "node:assert/strict";
import { AGREED, CHOSEN, chooseOffers, fillInRequest, publishRequest } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

test("a job whose keys come from the wallet opens in other browsers with the same wallet", async ({
  visit,
  market,
}) => {
  const home = await visit({ wallet: "funded" });
  const { page, privateKey } = home;
  assert.ok(privateKey !== undefined);
  await home.open("#/request");
  await home.connect();
  await fillInRequest(page, "150");
  await page.getByText("Let my wallet open it in other browsers too.").click();
  await page.getByRole("button", { name: "Sign now" }).click();
  await expect(page.getByText("Your wallet can open this job in any browser.")).toBeVisible();
  const jobId = await publishRequest(page);
  await chooseOffers(page);
  await expect(page.getByText(CHOSEN)).toBeVisible();
  await page.getByRole("button", { name: "Pay and start" }).click();
  await expect(page.getByText(AGREED)).toBeVisible();
  await home.leave();

  // At work, on the page of the job. The wallet there ends its signatures in another way.
  const wallet = { privateKey, endsWithParity: true } as const;
  const work = await visit({ wallet, dollars: 0 });
  await work.open(`#/jobs/${jobId}`);
  await expect(work.page.getByText("Only whoever requested this job can read the result.")).toBeVisible();
  await work.connect();
  await work.page.getByRole("button", { name: "Open it with my wallet" }).click();
  await expect(work.page.getByRole("region", { name: "Result: stocks" })).toBeVisible();
  await work.leave();

  // On the road, from the account page.
  const road = await visit({ wallet, dollars: 0, expectsConsole: /ERR_FAILED/ });
  await road.open("#/account");
  await road.connect();
  await road.page.getByRole("button", { name: "Derive keys from my wallet" }).click();
  await expect(road.page.getByText("1 job is in this browser now.")).toBeVisible();
  await road.open(`#/jobs/${jobId}`);
  await expect(road.page.getByRole("region", { name: "Result: stocks" })).toBeVisible();

  // In a tunnel. The result comes by itself once the chain answers again.
  const isNode = (url: URL): boolean => url.href.startsWith(market.rpc);
  await road.open("#/jobs");
  await road.page.route(isNode, (route) => route.abort());
  await road.open(`#/jobs/${jobId}`);
  await expect(road.page.getByRole("button", { name: "Look again" })).toBeVisible();
  await expect(road.page.getByText("The app keeps trying.")).toBeVisible();
  await road.page.unroute(isNode);
  await expect(road.page.getByRole("region", { name: "Result: stocks" })).toBeVisible();

  // Nobody filled in a form here: program and data come from the relays.
  await road.page.getByRole("button", { name: "Run it again with other data" }).click();
  await expect(road.page.getByRole("heading", { name: "New job" })).toBeVisible();
  await expect(road.page.getByText("stocks.csv").first()).toBeVisible();
  await expect(road.page.getByRole("region", { name: "Result: stocks" })).toBeVisible();
  await road.leave();

  // Another wallet has no such keys, and is not asked for them.
  const stranger = await visit({ wallet: "funded" });
  await stranger.open(`#/jobs/${jobId}`);
  await stranger.connect();
  await expect(stranger.page.getByText("Only whoever requested this job can read the result.")).toBeVisible();
  await expect(stranger.page.getByRole("button", { name: "Open it with my wallet" })).toHaveCount(0);
});
