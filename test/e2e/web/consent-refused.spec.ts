import { returnedConsent } from "@quorate/sdk/internal/queries";
import { createRelayClient, handedOver, handOver } from "@quorate/wire/internal";
import type { Hex } from "viem";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { playSite, SITE } from "./support/other-site.ts";
import { fillIdentity, hrefOf, longRequest, PAY } from "./support/question-form.ts";
import { enrollSubject, seedSubject } from "./support/seed.ts";

test("a question with the wrong ID details can't be agreed to, and one that is declined goes nowhere", async ({
  visit,
  market,
}) => {
  const { papers, user } = await seedSubject(market);
  const subject = await visit({ user: await user() });
  await subject.open("#/records");
  await subject.page.getByRole("button", { name: "Unlock my records" }).click();
  const card = await hrefOf(subject.page, "Link for asking about you");

  const asker = await visit({ wallet: "funded", dollars: 0 });
  await asker.open("#/");
  await asker.connect();
  const requestOf = async (name: string): Promise<string> => {
    await asker.open(card);
    await asker.page.getByRole("textbox", { name: "Value" }).fill("90000");
    await fillIdentity(asker.page, { ...papers, name });
    await asker.page.getByRole("button", { name: "Ask for consent" }).click();
    return longRequest(asker.page);
  };

  await subject.open(await requestOf("Somebody Else"));
  await expect(subject.page.getByText("The asker typed ID details that don't match your record.")).toBeVisible();
  await expect(subject.page.getByText("CONSENT_REFUSED_PERSON")).toBeVisible();
  await expect(subject.page.getByRole("button", { name: "I agree" })).toHaveCount(0);

  await requestOf(papers.name);
  const short = await hrefOf(asker.page, "Link for them");
  await subject.open(short);
  await expect(subject.page.getByRole("button", { name: "I agree" })).toBeVisible();
  await subject.page.getByRole("button", { name: "Decline", exact: true }).click();
  await expect(subject.page.getByText("You said no.")).toBeVisible();
  expect(await leftFor(market, short.slice("#/consent/".length))).toStrictEqual(["request"]);
  await expect(asker.page.getByRole("button", { name: PAY })).toHaveCount(0);
});

test("a question that comes before the record is published waits, and is answered", async ({
  visit,
  market,
  chain,
}) => {
  const { page: asker, open } = await visit({ wallet: { isConnected: true } });
  // Without blocks, the data provider can't publish.
  await chain.pause();
  const { papers, cardLink, user } = await enrollSubject(market);

  await open(cardLink);
  await asker.getByRole("textbox", { name: "Value" }).fill("90000");
  await fillIdentity(asker, papers);
  await asker.getByRole("button", { name: "Ask for consent" }).click();

  const subject = await visit({ user: await user() });
  const short = new URL(await hrefOf(asker, "Link for them"), SITE).href;
  const request = await longRequest(asker);
  await expect(asker.getByText("whose host could read their key and record")).toBeVisible();

  // As the warning advises, they take the link to an app of their choice.
  await subject.open("#/consent");
  await subject.page.getByRole("textbox", { name: "Link or text" }).fill(short);
  await subject.page.getByRole("link", { name: "See the question" }).click();
  await expect(subject.page.getByText("could read your key and your record")).toBeVisible();
  await subject.page.getByRole("button", { name: "Show me" }).click();
  await expect(subject.page.getByText("The data provider is registering your record.")).toBeVisible();

  await chain.resume();
  await subject.page.getByRole("button", { name: "I agree" }).click();
  await asker.getByRole("button", { name: PAY }).click();
  await hrefOf(asker, "Link to the receipt");
  await subject.open("#/records");
  await expect(subject.page.getByText("Answered", { exact: true })).toBeVisible();

  // The long link may name a page of the asker's site, which gets the consent in the fragment.
  await playSite(subject.context);
  const back = `${SITE}apply`;
  const tab = await subject.tab(`${request}?${new URLSearchParams({ back })}`);
  await tab.getByRole("link", { name: "Go back to harbor.localhost" }).click();
  await tab.waitForURL(`${back}#**`);
  const queryId = asker.url().split("/").at(-1) as Hex;
  expect(returnedConsent(tab.url(), queryId)?.query).toBe(queryId);
});

/** What relays have for a link, up to now: a mark of its own comes after everything that was sent. */
async function leftFor({ network }: WebMarket, secret: string): Promise<readonly string[]> {
  const { chainId, market, relays } = network;
  const relay = createRelayClient({ urls: relays.slice(0, 1), domain: { chainId, market } });
  const expiry = Math.floor(Date.now() / 1_000) + 60;
  await handOver(relay, secret, { json: { mark: true }, expiry });
  const found: string[] = [];
  for await (const json of handedOver(relay, secret, { signal: AbortSignal.timeout(60_000) })) {
    const [kind = ""] = Object.keys(json as object);
    if (kind === "mark") return found;
    found.push(kind);
  }
  throw new Error("the relay stopped before it gave back what was just sent");
}
