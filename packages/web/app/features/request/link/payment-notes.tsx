import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import type { LinkPlan } from "./use-link-plan.ts";

/** What an organizer has to know before they lock a list, or pay for a link's job. */
export function LinkWarnings({
  linked: { plan, providerWarning },
  mayHaveOtherProviders = false,
}: {
  readonly linked: LinkPlan;
  /** The job may go to a provider that didn't found the market. */
  readonly mayHaveOtherProviders?: boolean;
}): ReactNode {
  const warnings = [...(plan?.warnings ?? []), ...(mayHaveOtherProviders && providerWarning ? [providerWarning] : [])];
  if (warnings.length === 0) return undefined;

  return (
    <Note tone="warn">
      {warnings.map((warning) => (
        <p key={warning} className="small">
          {warning}
        </p>
      ))}
    </Note>
  );
}

/** Says what paying makes public on a link. */
export function describePublishing({ opened, plan }: LinkPlan): string {
  const program = opened?.announcement.program.name;
  if (!plan?.showsData && program === "draw")
    return "Your link will show the winners' entries in full, but not the list.";
  if (!plan?.showsData) return "Your link will show the result, but not the data.";
  if (program === "stv") return "Your link will show the result, and the ballots without voters' names.";
  return program === "draw"
    ? "Your link will show the winners and the whole list."
    : "Your link will show the result and the data.";
}
