import type { Hex, PanelRule } from "@quorate/core/internal";
import * as z from "zod";
import { panelRuleSchema } from "./internal/panel-rule.ts";
import { bytes32, line, uint } from "./internal/primitives.ts";

/** The most jobs that a provider can name as its track record. */
export const MAX_JOB_REFERENCES: number = 12;

/** A settled job, and the numbers of the blocks that hold its events. */
export type JobReference = { readonly jobId: Hex; readonly openedIn: number; readonly settledIn: number };

/** What an agent publishes with its terms. */
export type ProviderStatus = {
  /** The panels that it accepts from any requester. Only the rule in an offer is binding. */
  readonly panelRule?: PanelRule | undefined;
  /** The jobs that it claims as its track record. Readers verify them on chain. */
  readonly references?: readonly JobReference[] | undefined;
  /**
   * Why it takes no jobs now: `gas`, `bond`, `authorization`, `chain`, `relays`, `sandbox`, `policy` or `leaving`. Later
   * versions may add causes.
   */
  readonly notReady?: string | undefined;
  /** The code with which it would now refuse a default job. `STRANGER_…` codes only concern unknown requesters. */
  readonly shortage?: string | undefined;
  /** The latest requests that it had no room for, each with the refusal's code. */
  readonly refused?: readonly { readonly jobId: Hex; readonly code: string }[] | undefined;
};

const statusSchema: z.ZodType<ProviderStatus, unknown> = z.object({
  panelRule: panelRuleSchema.optional(),
  references: z
    .array(z.object({ jobId: bytes32, openedIn: uint(53), settledIn: uint(53) }))
    .max(MAX_JOB_REFERENCES)
    .optional(),
  notReady: line(32).optional(),
  shortage: line(32).optional(),
  refused: z.array(z.object({ jobId: bytes32, code: line(32) })).optional(),
});

/** Parses the status in a verified statement of terms. Empty if there is none that this version can read. */
export function readProviderStatus({ body }: { readonly body: Readonly<Record<string, unknown>> }): ProviderStatus {
  return statusSchema.safeParse(body.status).data ?? {};
}
