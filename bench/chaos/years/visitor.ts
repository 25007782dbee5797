// A visitor of the web app, whose browser keeps its storage from one visit to the next.
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { payOnFirstVisit, press } from "../../../test/e2e/launch/browser.ts";
import { PRESET } from "../succession/market.ts";
import { advanceDate, STEP_LIMIT_MS } from "./clock.ts";
import type { World } from "./world.ts";

export type Visitor = {
  /** Opens the first job's page again, and pays for another job. */
  comeBack(): Promise<void>;
};

/** Pays for a job, and leaves. */
export async function visit({ addMember, chain, link, publicRpc, tally }: World, page: Page): Promise<Visitor> {
  const { address: owner, privateKey } = await addMember("Visitor");
  page.setDefaultTimeout(STEP_LIMIT_MS);
  await payOnFirstVisit(page, link, { privateKey, owner, chainId: PRESET.chainId, rpc: chain.url });
  const jobPage = page.url();

  const reopenJob = async (): Promise<void> => {
    await page.goto("about:blank");
    await tally.measure("the web app's job page", { env: { RPC: publicRpc } }, async () => {
      await page.goto(jobPage);
      await page.getByText("Ada, Fola and Chloe win.").waitFor();
    });
  };
  await reopenJob();
  await page.goto("about:blank");

  return {
    async comeBack() {
      await page.addInitScript(advanceDate, chain.getAheadMs());
      try {
        await reopenJob();
        await page.goto(new URL("/#/request?program=totals&example=yes", link).href);
        await press(page, /^Pay .+ and start$/);
        await page.getByText("3 of 3 providers agreed").first().waitFor();
        assert.equal(await page.getByText("Can't reach the chain").count(), 0);
      } catch (cause) {
        throw new Error(`${cause}\n${page.url()} shows:\n${await page.locator("body").ariaSnapshot()}`, { cause });
      } finally {
        await page.goto("about:blank");
      }
    },
  };
}
