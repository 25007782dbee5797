// Nothing can be accepted or paid while a question about the table is open.
import { assertAccessible } from "../support/looks.ts";
import { look, openPhone } from "../support/phone.ts";
import { expect, test } from "./fixtures.ts";

test("a sum asks for its encoding, for the column to add up, and about a status", async ({ visit }) => {
  const organizer = await openPhone(visit);
  const { page, press, button } = organizer;
  const column = (name: string) => page.getByRole("listitem", { name, exact: true });

  await organizer.open("#/request?program=totals");
  const text = "Name,Worked,Billed,State\nHélène,7,40,ok\nHélène,5,41,void\nBo,3,30,ok\nBo,4,35,ok\n";
  const file = { name: "may.csv", mimeType: "text/csv", buffer: Buffer.from(text, "latin1") };
  await page.locator("input[type=file]").first().setInputFiles(file);
  await expect(button("Hélčne")).toBeVisible();
  await look(page, "questions-encoding");
  await press("Hélène");

  await expect(page.getByText("Which column has the amounts?")).toBeVisible();
  await assertAccessible(page, "open questions");
  await look(page, "questions-columns");
  await column("Name").getByRole("button", { name: "Use as “group”" }).click();
  await column("Worked").getByRole("button", { name: "Use as “amount”" }).click();
  await column("Billed").getByRole("button", { name: "Ignore" }).click();
  await expect(button("Read it like this")).toBeDisabled();

  await column("State").getByRole("button", { name: "Filter" }).click();
  await column("State").getByText("void (1)", { exact: true }).click();
  const rows = page.getByRole("region", { name: "First rows for the program" }).getByRole("cell");
  await expect(rows).toHaveText(["Hélène", "7", "Bo", "3", "Bo", "4"]);
  await press("Read it like this");
  await expect(page.getByText("4 rows: 3 counted, 1 left out.")).toBeVisible();
});

test("a count announces a spelling, and its link takes a new column and answers about the ballots", async ({
  visit,
}) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page, press, button } = organizer;
  await organizer.open("#/");
  await organizer.connect();
  await page.getByRole("link", { name: "Elect people" }).click();

  await organizer.drop("Contact,Choice 1,Choice 2\na@club.example,Ada Lind,Bo Marsh\nb@club.example,Bo Marsh,\n");
  await expect(page.getByLabel("Role of Contact")).toHaveValue("unique");
  await press("Other spellings, and words for an overvote");
  await page.getByLabel("Text in the export").fill("several");
  await page.getByRole("button", { name: "It means" }).click();
  await page.getByRole("option", { name: "Equal ranks (overvote)" }).click();
  await press("Add");
  await look(page, "questions-spellings");
  await press("Read it like this");
  await page.getByRole("textbox", { name: "People to elect" }).fill("1");
  await page.getByRole("textbox", { name: "Name of the election" }).fill("Board");
  await press("Create the link");
  await expect(button("Add your table")).toBeVisible();

  const ballots = [
    "Ada Lind (4102),",
    "Ada Lind (4102),Mickey",
    "Ada Lind,Mickey",
    "Bo Marsh,",
    "Bo Marsh,",
    "several,",
  ];
  const lines = ballots.map((ballot) => `anonymous,${ballot},Thank you`);
  await organizer.drop(["Contact,Choice 1,Choice 2,Remark", ...lines].join("\n"));
  await expect(page.getByText("6 of 6 rows have the voter “anonymous”.")).toBeVisible();
  await press("Different people: all of them count");

  await press("Answer the question");
  await expect(page.getByText("“Ada Lind (4102)” is on 2 ballots, and counts for nobody.")).toBeVisible();
  await assertAccessible(page, "questions about ballots");
  await look(page, "questions-ballots");
  await press("Count it as: Ada Lind");
  await press("Leave it as other text");
  await expect(page.getByText("First choices: Ada Lind: 3 · Bo Marsh: 2")).toBeVisible();

  const announced = page.getByRole("listitem").filter({ hasText: "“several” counts as" });
  await expect(announced).toHaveText("“several” counts as: Equal ranks (overvote)");
  await press("Trust the founding providers");
  await expect(button(/^Pay .+ and start$/)).toBeEnabled();
  await look(page, "questions-answered");
});
