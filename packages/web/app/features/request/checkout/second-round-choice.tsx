import type { ReactNode } from "react";
import { formatAmount } from "../../../lib/format.ts";
import { filterSelected } from "../../../parts/supply.ts";
import { Term } from "../../../parts/term.tsx";
import { Choices } from "../../../ui/index.ts";
import type { RequestDraft } from "../draft.ts";
import { getQuote } from "../terms/quote.ts";
import { readTerms } from "../terms/read-terms.ts";
import type { Terms } from "../terms/use-terms.ts";
import type { StoredDraft } from "../use-draft.ts";

type Choice = "second-panel" | "two-first" | "none";

const titles: Readonly<Record<Choice, string>> = {
  "second-panel": "A second round if the first gives no result",
  "two-first": "Two providers first, a third only if they disagree",
  none: "No second round",
};

/** Whether a second panel may follow, with the price of each choice. */
export function SecondRoundChoice({
  stored: { draft, change },
  terms: { context, fields, candidates, selection },
  jobs,
}: {
  readonly stored: StoredDraft;
  readonly terms: Terms;
  readonly jobs: number;
}): ReactNode {
  const hasTwo = fields.seats === "2";
  const current: Choice = draft.secondPanel === false ? "none" : hasTwo ? "two-first" : "second-panel";
  const getChange = (choice: Choice): Pick<RequestDraft, "terms" | "secondPanel"> => {
    const isResized = choice === "two-first" || (choice !== current && hasTwo);
    const size = { seats: choice === "two-first" ? "2" : undefined, quorum: undefined };
    return { terms: { ...draft.terms, ...(isResized && size) }, secondPanel: choice !== "none" };
  };
  const describe = (choice: Choice): string | undefined => {
    const { terms, secondPanel } = getChange(choice);
    const { options } = readTerms(terms, context);
    if (options === undefined) return undefined;
    const { likelyCost, maxTotal } = getQuote(filterSelected(candidates, selection), { options, secondPanel, jobs });
    const max = formatAmount(maxTotal, context);
    return likelyCost === undefined ? `At most ${max}.` : `About ${formatAmount(likelyCost, context)}, at most ${max}.`;
  };
  return (
    <section className="stack-tight">
      <Choices
        label="If providers disagree, fail, or contradict your preview"
        value={current}
        onChange={(choice) => change(getChange(choice))}
        options={(["second-panel", "two-first", "none"] as const).map((id) => ({
          id,
          title: titles[id],
          note: describe(id),
        }))}
      />
      <p className="soft small">
        A <Term of="second-panel">second round</Term> is a new job with other providers that you trust or chose. They
        can then read your program and data too. If too few are left, you're asked to choose more.
      </p>
    </section>
  );
}
