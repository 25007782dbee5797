import assert from "node:assert/strict";
import type { Stage } from "../support/stage.ts";
import { AGREED, CHOSEN, chooseCompanies, fillInRequest, publishRequest } from "./requestAndWatch.ts";

const SETTLED_TIMEOUT_MS = 240_000;

/** Somebody requests a job with keys that its wallet makes again, and opens the result in browsers that know nothing. */
export async function otherBrowser(stage: Stage): Promise<void> {
  const home = await stage.visitor({ wallet: "funded" });
  const { page, privateKey } = home;
  assert.ok(privateKey !== undefined);
  await home.open("#/request");
  await home.connect();
  await fillInRequest(page, "150");
  await page.getByText("Let my wallet open it in other browsers too.").click();
  await page.getByRole("button", { name: "Sign now" }).click();
  await page.getByText("Your wallet can open this job in any browser.").waitFor();
  const jobId = await publishRequest(page);
  await chooseCompanies(page);
  await page.getByText(CHOSEN).waitFor();
  await page.getByRole("button", { name: "Pay and start" }).click();
  await page.getByText(AGREED).waitFor({ timeout: SETTLED_TIMEOUT_MS });
  await home.leave();

  // At work, on the page of the job. The wallet there ends its signatures in another way.
  const wallet = { privateKey, endsWithParity: true } as const;
  const work = await stage.visitor({ wallet, dollars: 0 });
  await work.open(`#/jobs/${jobId}`);
  await work.page.getByText("Only whoever requested this job can read the result.").waitFor();
  await work.connect();
  stage.kept.elsewhere = { storage: await work.storage(), privateKey };
  stage.kept.derivedJob = jobId;
  await work.page.getByRole("button", { name: "Open it with my wallet" }).click();
  await work.page.getByRole("region", { name: "Result: stocks" }).waitFor();
  await work.leave();

  // On the road, from the account page.
  const road = await stage.visitor({ wallet, dollars: 0, expectsConsole: /ERR_FAILED/ });
  await road.open("#/account");
  await road.connect();
  await road.page.getByRole("button", { name: "Derive keys from my wallet" }).click();
  await road.page.getByText("1 job is in this browser now.").waitFor();
  await road.open(`#/jobs/${jobId}`);
  await road.page.getByRole("region", { name: "Result: stocks" }).waitFor();

  // In a tunnel. The result comes by itself once the chain answers again.
  const isNode = (url: URL): boolean => url.href.startsWith(stage.market.network.rpc[0] as string);
  await road.open("#/jobs");
  await road.page.route(isNode, (route) => route.abort());
  await road.open(`#/jobs/${jobId}`);
  await road.page.getByRole("button", { name: "Look again" }).waitFor();
  await road.page.getByText("The app keeps trying.").waitFor();
  await road.page.unroute(isNode);
  await road.page.getByRole("region", { name: "Result: stocks" }).waitFor();

  // Nobody filled in a form here: program and data come from the relays.
  await road.page.getByRole("button", { name: "Run it again with other data" }).click();
  await road.page.getByRole("heading", { name: "New job" }).waitFor();
  await road.page.getByText("stocks.csv").first().waitFor();
  await road.page.getByRole("region", { name: "Result: stocks" }).waitFor();
  await road.leave();

  // Another wallet has no such keys, and is not asked for them.
  const stranger = await stage.visitor({ wallet: "funded" });
  await stranger.open(`#/jobs/${jobId}`);
  await stranger.connect();
  await stranger.page.getByText("Only whoever requested this job can read the result.").waitFor();
  assert.equal(await stranger.page.getByRole("button", { name: "Open it with my wallet" }).count(), 0);
}
