import type { Tasks } from "@quorate/sdk/internal/tasks";
import type { Task } from "../../../lib/use-task.ts";
import type { Parts } from "../draft.ts";
import type { Obstacle } from "../form-steps.ts";
import type { LinkPlan } from "../link/use-link-plan.ts";
import type { StoredDraft } from "../use-draft.ts";
import type { useLiveRun } from "../use-live-run.ts";
import type { Ready } from "../use-ready.ts";

/** What the form hands to the checkout. */
export type Order = {
  readonly stored: StoredDraft;
  /** Undefined while the form is incomplete. */
  readonly parts: Parts | undefined;
  readonly ready: Ready | undefined;
  readonly linked: LinkPlan | undefined;
  /** Set if the program runs for many inputs. `seconds` is what one job takes, according to the preview. */
  readonly batch:
    | { readonly tasks: Tasks; readonly perJob: number; readonly jobs: number; readonly seconds: number | undefined }
    | undefined;
  /** Why it can't be sent yet. */
  readonly obstacle: Obstacle | undefined;
  readonly live: ReturnType<typeof useLiveRun>;
  /** Whether exactly this content ran here, or is sent without that. */
  readonly tried: "ran" | "skipped" | undefined;
  readonly setSkipped: (isSkipped: boolean) => void;
  readonly paying: Task;
};
