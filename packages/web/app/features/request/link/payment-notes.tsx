import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import type { LinkPlan } from "./use-link-plan.ts";

/** What paying makes public on a link. */
export function LinkPaymentNotes({ linked: { plan } }: { readonly linked: LinkPlan }): ReactNode {
  if (plan === undefined) return undefined;

  return (
    <>
      {plan.warnings.length > 0 && (
        <Note tone="warn">
          <p className="small">{plan.warnings.join(" ")}</p>
        </Note>
      )}
      <p className="small">
        {plan.showsData
          ? "The result and the data that counts will be public on your link."
          : "The result will be public on your link, without the data."}
      </p>
    </>
  );
}
