import { readFileSync } from "node:fs";
import PO from "pofile";
import { expect, test } from "./support/fixtures.ts";
import { assertFits, savePicture } from "./support/looks.ts";
import { agreeAsDemoPerson } from "./support/question-form.ts";

const catalog = PO.parse(readFileSync(new URL("../../../packages/web/languages/de.po", import.meta.url), "utf8"));
/** A control's name in the German app. */
const translate = (english: string): string =>
  catalog.items.find(({ msgid }) => msgid === english)?.msgstr[0] || english;

const STATEMENT = /Jahreseinkommen beträgt mindestens 100\.000 USD, Stand \d\d\.\d\d\.\d{4}/;
const ENGLISH =
  /annual income|Gross income|\bis (at|less|greater)\b|\bas of\b|true that|100[, \u202f]000|\d{4}-\d\d-\d\d/;

test("a question is in German from the form to the checked receipt", async ({ visit, market }) => {
  const { page, open } = await visit({ language: "de-DE", size: "phone", wallet: { isConnected: true } });
  const main = page.getByRole("main");
  const press = (name: string): Promise<void> => main.getByRole("button", { name: translate(name) }).click();
  const expectGerman = async (name: string, sentence: RegExp): Promise<void> => {
    await expect(main.getByText(sentence).first()).toBeVisible();
    await expect(main).not.toContainText(ENGLISH);
    await assertFits(page, name);
    await savePicture(page, `german-${name}`);
  };

  await open("#/ask?demo=yes");
  await expectGerman("ask", new RegExp(`^Stimmt das: ${STATEMENT.source}\\?$`));
  const value = main.getByRole("textbox", { name: translate("Value") });
  await value.fill("0");
  await expect(main.getByText("Die Antwort wäre für alle gleich.")).toBeVisible();
  await value.fill("100.000");
  await press("Ask for consent");

  await expectGerman("link", /^Die Person entscheidet auf/);
  const opening = page.context().waitForEvent("page");
  await main.getByRole("link", { name: translate("Link for them") }).click();
  await agreeAsDemoPerson(await opening, market);
  await main.getByRole("button", { name: /0,25\stUSD/ }).click();

  const receipt = main.getByRole("link", { name: translate("Link to the receipt") });
  await expect(receipt).toBeVisible();
  await expectGerman("answer", new RegExp(`^Ja: ${STATEMENT.source}\\.$`));
  await receipt.click();
  await expectGerman("claim", new RegExp(`^Er behauptet: ${STATEMENT.source}\\.$`));
  const { name = "", birthDate = "", documentNumber = "" } = market.network.demo ?? {};
  await main.getByLabel(translate("Name"), { exact: true }).fill(name);
  await main.getByLabel(translate("Birth date")).fill(birthDate);
  await main.getByLabel(translate("Document number")).fill(documentNumber);
  await main.getByRole("checkbox").click({ force: true });
  await expectGerman("receipt", new RegExp(`^Ja: ${STATEMENT.source}\\.$`));

  await open("#/questions");
  await expectGerman("list", STATEMENT);
  await open("#/help/glossary/receipt");
  await expect(page.getByRole("heading", { name: "Nachweis" })).toBeInViewport();
});
