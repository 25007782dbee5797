import { fillInRequest, publishRequest } from "../support/request-form.ts";
import { expect, test } from "./fixtures.ts";

test("a price that no provider accepts is explained while waiting for offers", async ({ visit }) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "0.05");
  await expect(page.getByText("It needs other settings. Maximum price per provider: 0.08 tUSD.")).toBeVisible();
  await publishRequest(page);
  const note = page.getByRole("status").filter({ hasText: "The price is too low." });
  await expect(note).toBeVisible();
  expect((await note.textContent()) ?? "").toMatch(
    /at most 0\.05\stUSD, and \d of \d providers ask more\. Request again with a price of 0\.1\d\stUSD/,
  );
  await expect(page.getByRole("button", { name: "Pay and start" })).toBeDisabled();
  await note.getByRole("button", { name: "Request it again" }).click();
  // Everything is filled in, to be changed.
  await expect(page.getByRole("list", { name: "Data files" }).getByText("stocks.csv")).toBeVisible();
});
