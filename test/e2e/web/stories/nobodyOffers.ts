import assert from "node:assert/strict";
import type { Stage } from "../support/stage.ts";
import { fillInRequest, publishRequest } from "./requestAndWatch.ts";

/** A price under every asking price: the form warns, nobody offers, and the page says why. */
export async function nobodyOffers(stage: Stage): Promise<void> {
  const visitor = await stage.visitor({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "5");
  await page.getByText("It would with: Maximum price per company: 80 tUSD.").waitFor();
  await publishRequest(page);
  const note = page.getByRole("status").filter({ hasText: "The price is too low." });
  await note.waitFor();
  assert.match(
    (await note.textContent()) ?? "",
    /at most 5 tUSD, and \d of \d providers ask more\. Request again with a price of 1\d0 tUSD/,
  );
  assert.equal(await page.getByRole("button", { name: "Pay and start" }).isDisabled(), true);
  await note.getByRole("button", { name: "Request it again" }).click();
  // Everything is filled in, to be changed.
  await page.getByRole("list", { name: "Data files" }).getByText("stocks.csv").waitFor();
}
