// Every page is accessible, fits its window and uses plain words, in both themes and at both widths. The page of many inputs is
// checked in many-inputs.spec.ts, where a run exists.
import { expect, test, type Visit } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { checkPage } from "./support/looks.ts";
import { AGREED, CHOSEN } from "./support/request-form.ts";
import type { SampleJobs, SampleQuestions } from "./support/samples.ts";
import type { User } from "./support/seed.ts";

/** A page, whose browser opens it (a stranger's by default), and a text that shows that its data has arrived. */
type View = { readonly address: string; readonly user?: User; readonly shows?: string | RegExp };

const withoutData: Record<string, View> = {
  check: { address: "#/check" },
  "account-of-nobody": { address: "#/account" },
  settings: { address: "#/settings" },
  "help-contents": { address: "#/help" },
  help: { address: "#/help/concepts" },
  nowhere: { address: "#/no/such/page", shows: "Page not found" },
};

const withJobs: Record<string, (jobs: SampleJobs, market: WebMarket) => View> = {
  home: () => ({ address: "#/", shows: "Dune Data" }),
  jobs: ({ requester }) => ({ address: "#/jobs", user: requester, shows: "Risk and return of five stocks" }),
  request: ({ requester }) => ({ address: "#/request", user: requester, shows: "Examples with public data" }),
  "job-published": ({ requester, published }) => ({ address: `#/jobs/${published}`, user: requester, shows: CHOSEN }),
  "job-settled": ({ requester, settled }) => ({ address: `#/jobs/${settled}`, user: requester, shows: "AAPL" }),
  "job-of-others": ({ settled }) => ({ address: `#/jobs/${settled}`, shows: AGREED }),
  "job-elsewhere": ({ requester, settled }) => ({
    address: `#/jobs/${settled}`,
    user: { ...requester, stored: {} },
    shows: "Open it with my wallet",
  }),
  providers: ({ requester }) => ({ address: "#/providers", user: requester, shows: "Aurora Compute" }),
  provider: ({ requester }, { providers }) => ({
    address: `#/providers/${providers[2]?.provider}`,
    user: requester,
    shows: "gets its whole price",
  }),
  "data-provider": (_, { network }) => ({
    address: `#/providers/${network.demo?.provider}`,
    shows: "Registered on chain",
  }),
  certificate: ({ certificateLink }) => ({ address: certificateLink, shows: "Accepted by 3 of 3 providers" }),
  account: ({ requester }) => ({
    address: "#/account",
    user: requester,
    shows: "These entries add up to your market balance",
  }),
  trust: ({ requester }) => ({ address: "#/trust", user: requester, shows: "Only the 3 providers on your list" }),
};

const withQuestions: Record<string, (questions: SampleQuestions) => View> = {
  questions: ({ asker }) => ({ address: "#/questions", user: asker, shows: /^Yes$/ }),
  ask: ({ asker }) => ({ address: "#/ask", user: asker, shows: "If no answer comes" }),
  question: ({ asker, answered }) => ({
    address: `#/questions/${answered}`,
    user: asker,
    shows: "Download the receipt",
  }),
  consent: ({ subject, consentLink }) => ({ address: consentLink, user: subject, shows: "Show me" }),
  prove: ({ subject, proveLink }) => ({ address: proveLink, user: subject, shows: "Unlock my records" }),
  records: ({ subject }) => ({ address: "#/records", user: subject, shows: "Unlock my records" }),
  receipt: ({ receiptLink }) => ({ address: receiptLink, shows: "The proof is valid" }),
};

async function check(visit: Visit, name: string, { address, user, shows }: View): Promise<void> {
  const { page, open } = await visit(user && { user });
  await open(address);
  if (shows) await expect(page.getByRole("main").getByText(shows).filter({ visible: true }).first()).toBeVisible();
  await expect(page.getByText(/Block \d+,/)).toBeVisible();
  // The code of charts loads on demand.
  await expect(page.getByText(/^Loading/)).toHaveCount(0);
  await checkPage(page, name);
}

test.describe("every page is accessible, fits its window and uses plain words", () => {
  for (const [name, view] of Object.entries(withoutData)) test(name, ({ visit }) => check(visit, name, view));
  for (const [name, view] of Object.entries(withJobs)) {
    test(name, ({ visit, sampleJobs, market }) => check(visit, name, view(sampleJobs, market)));
  }
  for (const [name, view] of Object.entries(withQuestions)) {
    test(name, ({ visit, sampleQuestions }) => check(visit, name, view(sampleQuestions)));
  }
});
