import { FatalError } from "@quorate/core";
import type { ResultPlan } from "@quorate/sdk/internal/links";

/**
 * Passes a link's plan that was just made, if paying adds a result and the screen showed its warnings.
 *
 * @throws FatalError `FORM_INCOMPLETE`
 */
export function requireAsShown(current: ResultPlan | undefined, shown: ResultPlan | undefined): ResultPlan {
  const isNew = current !== undefined && current.published === undefined;
  if (isNew && shown !== undefined && current.warnings.every((each) => shown.warnings.includes(each))) return current;

  throw new FatalError("FORM_INCOMPLETE", "The link has just received a result. You haven't paid. Check it first.");
}
