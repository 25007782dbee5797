import type { Hex } from "viem";
import * as z from "zod";
import { countSchema, hexSchema } from "../../common/schemas.ts";
import type { CheckResult, StartedCheck } from "./types.ts";

/** How a check ended. */
export type CheckEnding = {
  readonly status: Exclude<CheckResult["status"], "pending">;
  readonly isCanceled?: true | undefined;
};

/** What replaces a check's record at its end. It has no identity document, invitation or reply key. */
export type EndedCheck = {
  readonly version: 2;
  readonly id: string;
  readonly parametersHash: Hex;
  readonly started: StartedCheck;
  readonly ending: CheckEnding;
  /** Set after a consent. The query's record has the answer and its key. */
  readonly queryId?: Hex | undefined;
};

export function getEndedSchema(): z.ZodType<EndedCheck, unknown> {
  return z.strictObject({
    version: z.literal(2),
    id: z.string(),
    parametersHash: hexSchema(32),
    started: z.looseObject({ id: z.string(), url: z.string(), statement: z.string(), deadline: countSchema }),
    ending: z.strictObject({
      status: z.enum(["yes", "no", "declined", "expired", "unanswered"]),
      isCanceled: z.literal(true).optional(),
    }),
    queryId: hexSchema(32).optional(),
  });
}
