import { type CostEstimate, estimateCost } from "@quorate/sdk/jobs";
import type { ReactNode } from "react";
import { useTrust } from "../../connection/index.ts";
import { formatAmount } from "../../lib/format.ts";
import { Term } from "../../parts/term.tsx";
import { Card, Choices, Note } from "../../ui/index.ts";
import { useCompanies } from "./companies/use-companies.ts";
import type { RequestDraft } from "./draft.ts";
import { type ReadTerms, readTerms, type TermsContext } from "./terms.ts";
import type { StoredDraft } from "./use-draft.ts";

type Choice = "second-panel" | "two-first" | "none";

const titles: Readonly<Record<Choice, string>> = {
  "second-panel": "A second round if the first gives no result",
  "two-first": "Two providers first, a third only if they disagree",
  none: "No second round",
};

/** Whether a second panel may follow, with the price of each choice and who could then read the data. */
export function SecondRoundChoice({
  stored: { draft, change },
  context,
  wishes,
}: {
  readonly stored: StoredDraft;
  readonly context: TermsContext;
  readonly wishes: NonNullable<ReadTerms["wishes"]>;
}): ReactNode {
  const { panel } = useCompanies(context.supply, wishes, draft.companies);
  const { policy } = useTrust();
  const chosen = panel && [...panel.seats, ...panel.spares, ...panel.others];
  const prices = chosen?.flatMap(({ price }) => price ?? []) ?? context.asking;
  const current: Choice = draft.secondPanel === false ? "none" : wishes.seats === 2 ? "two-first" : "second-panel";
  const getChange = (choice: Choice): Pick<RequestDraft, "terms" | "secondPanel"> => {
    const isResized = choice === "two-first" || (choice !== current && wishes.seats === 2);
    const size = { seats: choice === "two-first" ? "2" : undefined, quorum: undefined };
    return { terms: { ...draft.terms, ...(isResized && size) }, secondPanel: choice !== "none" };
  };
  const describe = (choice: Choice): string | undefined => {
    const { terms, secondPanel } = getChange(choice);
    const options = readTerms(terms, context).wishes;
    if (options === undefined) return undefined;
    const estimate = estimateCost(prices, { options, secondPanel });
    return getPriceWords(
      estimate,
      secondPanel ? estimate.maxTotal : (choice === current && panel?.cost?.escrow) || estimate.maxTotal,
      context,
    );
  };
  return (
    <Card title="If something goes wrong">
      <div className="stack">
        <Choices
          label="Providers can disagree, fail, or give an answer that differs from your own run."
          value={current}
          onChange={(choice) => change(getChange(choice))}
          options={(["second-panel", "two-first", "none"] as const).map((id) => ({
            id,
            title: titles[id],
            note: describe(id),
          }))}
        />
        {current === "none" ? undefined : (
          <p className="soft">
            A <Term of="second-panel">second round</Term> is a new job, paid in full, but only if it's needed.{" "}
            {draft.companies === undefined && policy.accept !== "allow-list"
              ? "It goes to other providers that your trust settings accept, and they can then read your program and data too."
              : "It goes to other providers among those you choose here, and they can then read your program and data too."}
          </p>
        )}
        {current !== "none" && chosen?.length === wishes.seats ? (
          <Note>
            <p>
              You chose no provider beyond the first round. If a second is needed, you're asked who else may take part.
            </p>
          </Note>
        ) : undefined}
      </div>
    </Card>
  );
}

function getPriceWords({ likelyCost }: CostEstimate, max: bigint, unit: TermsContext): string {
  const most = formatAmount(max, unit);
  return likelyCost === undefined
    ? `At most ${most} in total.`
    : `Usually ${formatAmount(likelyCost, unit)}, at most ${most} in total.`;
}
