import { openPhone } from "../support/phone.ts";
import { expect, test } from "./fixtures.ts";

test("an organizer sees before payment that a link's candidate is on no ballot", async ({ visit }) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page } = organizer;
  await organizer.open("#/");
  await organizer.connect();
  await page.getByRole("link", { name: "Elect people" }).click();

  await organizer.drop("1,2\nAda,Bela\nChidy,Ada\n");
  await page.getByRole("textbox", { name: "People to elect" }).fill("1");
  await page.getByRole("textbox", { name: "Name of the election" }).fill("Board");
  await organizer.press("Create the link");
  await expect(organizer.button("Add your table")).toBeVisible();

  await organizer.drop("1,2\nChidi,Ada\nChidi,Bela\nAda,Bela\n");
  await expect(page.getByText("“Chidi” is on 2 ballots, and counts for nobody.")).toBeVisible();
  await expect(organizer.button("Count it as: Chidy")).toBeVisible();
  await expect(organizer.button("Answer the question")).toBeVisible();
});
