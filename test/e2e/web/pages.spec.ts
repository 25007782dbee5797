// Every page is accessible, fits its window and uses plain words, in both themes and at both widths. The page of many inputs is
// checked in many-inputs.spec.ts, where a run exists.
import { expect, test, type Visit } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { checkPage } from "./support/looks.ts";
import { AGREED, CHOSEN } from "./support/request-form.ts";
import { type SampleJobs, type SampleQuestions, seedSampleJobs, seedSampleQuestions } from "./support/samples.ts";
import type { User } from "./support/seed.ts";
import type { Visitor } from "./support/visitor.ts";

/** A page, whose browser opens it (a stranger's by default), and a text that shows that its data has arrived. */
type View = { readonly address: string; readonly user?: User; readonly shows?: string | RegExp };
type Views = Readonly<Record<string, View>>;

const withoutData: Views = {
  check: { address: "#/check" },
  "account-of-nobody": { address: "#/account" },
  settings: { address: "#/settings" },
  "help-contents": { address: "#/help" },
  help: { address: "#/help/concepts" },
  nowhere: { address: "#/no/such/page", shows: "Page not found" },
};

const withJobs = (
  { requester, published, settled, certificateLink }: SampleJobs,
  { providers, network }: WebMarket,
): Views => ({
  home: { address: "#/", shows: "Dune Data" },
  jobs: { address: "#/jobs", user: requester, shows: "Risk and return of five stocks" },
  request: { address: "#/request", user: requester, shows: "Examples with public data" },
  "job-published": { address: `#/jobs/${published}`, user: requester, shows: CHOSEN },
  "job-settled": { address: `#/jobs/${settled}`, user: requester, shows: "AAPL" },
  "job-of-others": { address: `#/jobs/${settled}`, shows: AGREED },
  "job-elsewhere": {
    address: `#/jobs/${settled}`,
    user: { ...requester, stored: {} },
    shows: "Open it with my wallet",
  },
  providers: { address: "#/providers", user: requester, shows: "Aurora Compute" },
  provider: { address: `#/providers/${providers[2]?.provider}`, user: requester, shows: "gets its whole price" },
  "data-provider": { address: `#/providers/${network.demo?.provider}`, shows: "Registered on chain" },
  certificate: { address: certificateLink, shows: "Accepted by 3 of 3 providers" },
  account: { address: "#/account", user: requester, shows: "These entries add up to your market balance" },
  trust: { address: "#/trust", user: requester, shows: "Only the 3 providers on your list" },
});

const withQuestions = ({ asker, subject, answered, consentLink, proveLink, receiptLink }: SampleQuestions): Views => ({
  questions: { address: "#/questions", user: asker, shows: /^Yes$/ },
  ask: { address: "#/ask", user: asker, shows: "If no answer comes" },
  question: { address: `#/questions/${answered}`, user: asker, shows: "Download the receipt" },
  consent: { address: consentLink, user: subject, shows: "Show me" },
  prove: { address: proveLink, user: subject, shows: "Unlock my records" },
  records: { address: "#/records", user: subject, shows: "Unlock my records" },
  receipt: { address: receiptLink, shows: "The proof is valid" },
});

/** Checks the views in one browser per user, because starting the app costs as much as checking a page. */
async function checkViews(visit: Visit, views: Views): Promise<void> {
  for (const [user, group] of Map.groupBy(Object.entries(views), ([, view]) => view.user)) {
    const visitor = await visit(user && { user });
    for (const [name, view] of group) await test.step(name, () => checkView(visitor, name, view));
    await visitor.leave();
  }
}

async function checkView({ page, open }: Visitor, name: string, { address, shows }: View): Promise<void> {
  await open(address);
  if (shows) await expect(page.getByRole("main").getByText(shows).filter({ visible: true }).first()).toBeVisible();
  await expect(page.getByText(/Block \d+,/)).toBeVisible();
  // The code of charts loads on demand.
  await expect(page.getByText(/^Loading/)).toHaveCount(0);
  await checkPage(page, name);
}

test.describe("every page is accessible, fits its window and uses plain words", () => {
  test("without data", ({ visit }) => checkViews(visit, withoutData));
  test("with jobs", async ({ visit, market }) => checkViews(visit, withJobs(await seedSampleJobs(market), market)));
  test("with questions", async ({ visit, market }) =>
    checkViews(visit, withQuestions(await seedSampleQuestions(market))));
});
