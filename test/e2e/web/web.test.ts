// The web app in Debian's Chromium, against a local market with real agents and real proofs. Stories come first; what they leave
// behind is what the pictures of all pages show.

import { after, afterEach, before, describe, test } from "node:test";
import { ensureBuilt } from "../../../scripts/web.ts";
import { askAndCheck } from "./stories/askAndCheck.ts";
import { cheapPayment } from "./stories/cheapPayment.ts";
import { connect } from "./stories/connect.ts";
import { consentRefused } from "./stories/consentRefused.ts";
import { batchingWallet, contractAccount } from "./stories/contractAccount.ts";
import { drawOnce } from "./stories/drawOnce.ts";
import { failAndMend } from "./stories/failAndMend.ts";
import { firstScreen } from "./stories/firstScreen.ts";
import { bringAWorkbook, firstVisitInGerman, otherPrograms, seeTheExample } from "./stories/firstVisit.ts";
import { manyInputs } from "./stories/manyInputs.ts";
import { nobodyOffers } from "./stories/nobodyOffers.ts";
import { olderHistory } from "./stories/olderHistory.ts";
import { otherBrowser } from "./stories/otherBrowser.ts";
import { overdueQuestion } from "./stories/overdueQuestion.ts";
import { proveToASite } from "./stories/proveToASite.ts";
import { requestAndWatch } from "./stories/requestAndWatch.ts";
import { resumeRequest } from "./stories/resumeRequest.ts";
import { seeTheMarket } from "./stories/seeTheMarket.ts";
import { showToOthers } from "./stories/showToOthers.ts";
import { tryAlone } from "./stories/tryAlone.ts";
import { assertPlain, lookAtPage } from "./support/looks.ts";
import { type Look, type Newcomer, newcomer } from "./support/newcomer.ts";
import { fragmentOf, type PictureOf, pictures } from "./support/pages.ts";
import { type Stage, setStage, type Visitor } from "./support/stage.ts";

/** Where pictures go; none are written unless told. */
const folder = process.env.QUORATE_SCREENSHOTS;
/** The long version. */
const isFull = process.env.QUORATE_WEB_FULL === "1";

/** `npm run test:web` plays each newcomer on every screen. Among all other tests, each has one. */
const hasEveryLook = process.env.QUORATE_WEB_LOOKS === "all";
const LOOKS = (["desktop", "phone"] as const).flatMap((size) =>
  (["light", "dark"] as const).map((colorScheme) => ({ size, colorScheme })),
);

let stage: Stage;

function asNewcomer(claim: string, usual: Look, story: (person: Newcomer) => Promise<void>): void {
  for (const look of hasEveryLook ? LOOKS : [usual])
    test(`a newcomer ${claim}: ${look.size}, ${look.colorScheme}, keyboard alone`, async () =>
      story(await newcomer(stage, look, folder)));
}

before(
  async () => {
    await ensureBuilt((line) => console.error(line));
    stage = await setStage();
  },
  { timeout: 400_000 },
);
after(() => stage?.close());
afterEach(async (context) => {
  // A timeout alone doesn't say what went wrong. What is merely printed doesn't get into the report of `npm test`.
  if ("passed" in context && !context.passed) context.diagnostic(`${context.name}:\n${await stage.shown()}`);
  await stage.endStory();
});

test("the first screen can be used within two seconds of the first visit, on a usual line", () => firstScreen(stage));
test("a job is tried in the browser, published, opened with two prompts, watched, and its result opened", () =>
  requestAndWatch(stage));
test("a stranger opens a link, sees what three providers agreed on, and gets the same result in its own browser", () =>
  showToOthers(stage));
asNewcomer("sees a result at once", { size: "phone", colorScheme: "light" }, seeTheExample);
asNewcomer("has three companies check a workbook", { size: "phone", colorScheme: "dark" }, bringAWorkbook);
test("a program says what's wrong with a table, and a stranger's program runs too", () => otherPrograms(stage));
test("a program from a link fails at three companies, says why, and is mended in the editor", () =>
  failAndMend(stage, folder));
test("a list is drawn once, though its page was closed before any block had it", () => drawOnce(stage));
test("a browser that asks for German gets it, and goes on in English when told", () => firstVisitInGerman(stage));
test("a Python program runs for each line of a table, is paid for at once, and goes on after the page was closed", () =>
  manyInputs(stage));
test("a job whose keys come from the wallet opens in other browsers with the same wallet", () => otherBrowser(stage));
test("a price that nobody works for is explained where offers are waited for", () => nobodyOffers(stage));
if (isFull) {
  test("a request that is interrupted at each step goes on, and is paid once", () => resumeRequest(stage));
  test("a payment that no block takes is canceled in the wallet, sent again, given a higher fee, and paid once", () =>
    cheapPayment(stage, folder));
  test("a contract account announces on chain, is offered for, and opens with three transactions", () =>
    contractAccount(stage));
}
test("a wallet that declines, one on another network, a node that is gone and a chain that was restarted are noticed", () =>
  connect(stage));
test("a wallet that batches calls funds and opens with one prompt, and once when its answer is lost", () =>
  batchingWallet(stage));
test("the market shows its figures, jobs, providers and reasons; money goes in and out, and two tabs agree", () =>
  seeTheMarket(stage));
test("older history comes from an index that holds against the chain, and from no other", () => olderHistory(stage));
test("a question is asked with its subject's consent, answered with a proof, and its receipt checked", () =>
  askAndCheck(stage));
asNewcomer("asks about the demo person and reads a proven answer", { size: "desktop", colorScheme: "dark" }, tryAlone);
test("a site gets a proof about somebody, who asks about themselves and returns with it", () => proveToASite(stage));
if (isFull) {
  test("a question whose provider stays silent is paid back", () => overdueQuestion(stage));
}
test("a subject that says no is not asked about", () => consentRefused(stage));

describe("every page, in light and dark, on a phone and on a desk, is accessible and fits its window", () => {
  /** Who looks now: the app starts once for all pages that somebody sees. */
  let eyes: { readonly as: PictureOf["as"]; readonly visitor: Visitor } | undefined;
  for (const picture of [...Map.groupBy(pictures, ({ as }) => as).values()].flat()) {
    test(picture.name, async () => {
      const fragment = fragmentOf(picture, stage);
      if (eyes === undefined || eyes.as !== picture.as) {
        await eyes?.visitor.leave();
        const owner = picture.as === undefined ? undefined : stage.kept[picture.as];
        const visitor = await (owner === undefined
          ? stage.visitor({ stays: true })
          : stage.comesBack(owner, { stays: true }));
        eyes = { as: picture.as, visitor };
      }
      const { page, open } = eyes.visitor;
      await open(fragment);
      // Code of the page and of its charts comes when it is needed, and says so meanwhile.
      await page
        .getByText(/^Loading/)
        .first()
        .waitFor({ state: "detached" });
      await assertPlain(page, picture.name);
      await lookAtPage(page, picture.name, { folder, isThorough: isFull });
    });
  }
});
