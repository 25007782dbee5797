// The page asks what a table leaves open, and says what it read.
import { expect, test } from "./fixtures.ts";

test("a sum appears only once the doubts about its table are answered", async ({ visit }) => {
  const { page, open } = await visit();
  await open("#/request");
  const buffer = Buffer.from("Sales in May\n\ngroup;amount;note\nNorth;1.250;late\nSouth;980;\nTotal;2.300;\n");
  await page.locator("input[type=file]").first().setInputFiles({ name: "sales.csv", mimeType: "text/csv", buffer });
  await page.getByRole("button", { name: "Totals by group" }).click();
  await expect(page.getByText("Answer the question about your table")).toBeVisible();
  await page.getByRole("button", { name: "Leave it out" }).click();
  await page.getByRole("button", { name: "A comma: 1,5 is one and a half" }).click();
  await expect(page.getByText("4 rows: 2 counted, 2 left out.")).toBeVisible();
  await expect(page.getByRole("list", { name: "Rows left out" })).toHaveText(/title: line 1\..*line 6\./);
  await expect(
    page
      .getByRole("region", { name: /^Result: / })
      .getByText("1,250", { exact: true })
      .first(),
  ).toBeVisible();
});
