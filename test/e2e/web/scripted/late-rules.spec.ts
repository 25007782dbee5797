import { look, openPhone } from "../support/phone.ts";
import { restrictBrowser } from "../support/restricted.ts";
import { expect, test } from "./fixtures.ts";

const EXPORT = "Email,1,2,Shares\na@x.org,Bela (7),Ada,1\nb@x.org,Bela (7),Ada,40\nc@x.org,Ada,Bela,3\n";

test("a link's count goes on with another spelling and a new column, and readers are told", async ({ visit }) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page, press } = organizer;
  await organizer.open("#/");
  await organizer.connect();
  await page.getByRole("link", { name: "Elect people" }).click();

  await organizer.drop("Email,1,2\na@x.org,Ada,Bela\nb@x.org,Bela,Ada\n");
  await press("Read it like this");
  await page.getByRole("textbox", { name: "People to elect" }).fill("1");
  await page.getByRole("textbox", { name: "Name of the election" }).fill("Late board");
  await press("Create the link");
  const link = await organizer.copy("Copy the link");
  await expect(organizer.button("Add your table")).toBeVisible();

  await organizer.drop(EXPORT);
  await press("Count it as: Bela");
  await press("Trust the founding providers");
  await expect(page.getByText(/Readers will be warned that .*"Bela \(7\)" counts as "Bela"/)).toBeVisible();
  await look(page, "link-late-pay");
  await press(/^Pay .+ and start$/);
  await expect(page.getByText("Your link shows this result")).toBeVisible();
  await organizer.leave();

  const reader = await openPhone(visit, { language: "de" });
  await restrictBrowser(reader.context);
  await reader.open(link);
  await expect(reader.page.getByText('"Bela (7)" zählt als "Bela"').first()).toBeVisible();
  await expect(reader.page.getByText('"Shares" könnte ein Gewicht sein').first()).toBeVisible();
  await expect(reader.page.getByText('Nicht angekündigte Spalten: "Shares"')).toBeVisible();

  await expect(reader.page.getByText("Bela hat genug Stimmen und ist gewählt.")).toBeVisible();
  await look(reader.page, "link-late-rounds");

  await reader.press("Die angekündigten Regeln");
  await reader.press("Alle weiteren Regeln");
  await expect(reader.page.getByText('"Email" zeigt, wer abgestimmt hat').last()).toBeVisible();
  await look(reader.page, "link-late-german");
  await expect(reader.page.locator("main")).not.toContainText(/nobody|→ unique/);
});
