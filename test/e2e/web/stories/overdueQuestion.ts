import assert from "node:assert/strict";
import type { Stage } from "../support/stage.ts";
import { createRequest, fillPapers, giveConsent, longRequest, unlockCard } from "./askAndCheck.ts";

/** Longer than the provider's time for an answer and the reveal of it, on a busy machine. */
const OVERDUE_TIMEOUT_MS = 180_000;

/**
 * A question is paid for and its provider stays silent: the price goes back to the asker. Played after `askAndCheck`, whose subject and
 * asker it is about.
 *
 * @param stage - Where it is played.
 */
export async function overdueQuestion(stage: Stage): Promise<void> {
  const { papers } = stage.market.enrollee;
  const { subject: keptSubject, asker: keptAsker } = stage.kept;
  assert.ok(keptSubject !== undefined && keptAsker !== undefined, "somebody has enrolled, and somebody has asked");
  const subject = await stage.comesBack(keptSubject);
  const card = await unlockCard(subject);

  const asker = await stage.comesBack(keptAsker);
  const { page } = asker;
  await asker.open(card);
  await page.getByRole("textbox", { name: "Value" }).fill("60000");
  await fillPapers(page, papers);
  await createRequest(page);
  await subject.open(await longRequest(page));
  const consent = await giveConsent(subject.page);
  await page.getByRole("button", { name: "They sent you a text or a file" }).click();
  await page.getByRole("textbox", { name: "Their consent" }).fill(consent);
  await page.getByRole("button", { name: "Get the price" }).click();
  const pay = page.getByRole("button", { name: "Pay and ask" });
  await pay.waitFor();

  const stopped = stage.market.signal("domain-process", "SIGSTOP");
  assert.ok(stopped > 0, "a domain provider runs");
  try {
    await pay.click();
    await page.getByText("Your answer is on its way").waitFor();
    await page.getByText("No answer came").waitFor({ timeout: OVERDUE_TIMEOUT_MS });
    const prompts = (await asker.prompts()).length;
    await page.getByRole("button", { name: "Get my money back" }).click();
    await page.getByText("The data provider didn't answer and lost its bond.").waitFor();
    assert.deepEqual((await asker.prompts()).slice(prompts), ["eth_sendTransaction"]);
  } finally {
    stage.market.signal("domain-process", "SIGCONT");
  }
}
