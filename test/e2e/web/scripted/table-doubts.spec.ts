// The page asks what a table leaves open, and says what it read.
import { look, openPhone } from "../support/phone.ts";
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

test("a sum adds durations, and a draw offers to add up one buyer's rows", async ({ visit }) => {
  const { page, open, drop } = await openPhone(visit);
  await open("#/request?program=totals");
  await drop("group,amount\nAda,1:30\nBo,0:45\nAda,2:45\n");
  await expect(page.getByText(/^Ada has the most, with 4:15\./)).toBeVisible();
  await page.getByRole("tab", { name: "Chart" }).click();
  await expect(page.getByRole("tabpanel").locator("rect")).toHaveCount(2);
  await look(page, "sum-durations");

  await open("#/request?program=draw");
  await drop("name,tickets\nAda,10\nBo,1.0\nAda,2\n");
  await expect(page.getByText(/^If each row is a purchase/)).toBeVisible();
  await look(page, "draw-twice");
  await page.getByRole("button", { name: "Names in several rows" }).click();
  await page.getByRole("option", { name: "Add up their tickets" }).click();
  await expect(page.getByRole("region", { name: "Result: winners" })).toContainText(/1Ada12|1Bo1/);
});
