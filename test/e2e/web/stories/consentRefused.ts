import assert from "node:assert/strict";
import { createRelayClient, handedOver, handOver } from "@quorate/wire";
import type { Stage } from "../support/stage.ts";
import { createRequest, fillPapers, hrefOf, longRequest, unlockCard } from "./askAndCheck.ts";

/**
 * A question about other papers than the record's is refused by the subject's own client, in words; one that fits is declined, and
 * nothing comes of it. Played after `askAndCheck`, whose subject it is.
 *
 * @param stage - Where it is played; keeps the link of the second question.
 */
export async function consentRefused(stage: Stage): Promise<void> {
  const { papers } = stage.market.enrollee;
  const kept = stage.kept.subject;
  assert.ok(kept !== undefined, "somebody has enrolled");
  const subject = await stage.comesBack(kept);
  const card = await unlockCard(subject);

  const asker = await stage.visitor({ wallet: "funded", dollars: 0 });
  await asker.open("#/");
  await asker.connect();
  const requestOf = async (name: string): Promise<string> => {
    await asker.open(card);
    await asker.page.getByRole("textbox", { name: "Value" }).fill("90000");
    await fillPapers(asker.page, { ...papers, name });
    await createRequest(asker.page);
    return longRequest(asker.page);
  };

  await subject.open(await requestOf("Somebody Else"));
  await subject.page.getByText("The asker typed ID details that don't match your record.").waitFor();
  await subject.page.getByText("CONSENT_REFUSED_PERSON").waitFor();
  assert.equal(await subject.page.getByRole("button", { name: "I agree" }).count(), 0);

  const request = await requestOf(papers.name);
  const short = await hrefOf(asker.page, "Link for them");
  await subject.open(short);
  await subject.page.getByRole("button", { name: "I agree" }).waitFor();
  await subject.page.getByRole("button", { name: "No", exact: true }).click();
  await subject.page.getByText("You said no.").waitFor();
  assert.deepEqual(await leftFor(stage, short.slice("#/consent/".length)), ["request"]);
  assert.equal(await asker.page.getByRole("button", { name: "Get the price" }).count(), 0);
  stage.kept.consentLink = request;
}

/** What relays have for a link, up to now: a mark of its own comes after everything that was sent. */
async function leftFor({ market: { network } }: Stage, secret: string): Promise<readonly string[]> {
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
