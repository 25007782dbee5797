import type { Address, Hex } from "viem";
import * as z from "zod";
import type { JobRecord } from "./record.ts";

/** The part of a job's record that is readable without the key. Nothing in it can decrypt the package or the result. */
export type JobSummary = {
  readonly jobId: Hex;
  readonly requester: Address;
  readonly token: Address;
  readonly label?: string | undefined;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  /** All of the job's events come after this block. */
  readonly createdAtBlock: number;
  /** In Unix milliseconds. */
  readonly publishedAt?: number | undefined;
  /** In Unix milliseconds. */
  readonly canceledAt?: number | undefined;
  /** Whether a transaction was sent for it. */
  readonly isSent: boolean;
  /** The last moment that the job could be opened, in Unix seconds. */
  readonly expiry: number;
  /** Set by an account's folder, if the command line requested it. */
  readonly source?: "cli" | undefined;
};

const hex = (digits: number) => z.templateLiteral(["0x", z.string().regex(new RegExp(`^[0-9a-fA-F]{${digits}}$`))]);
export const summarySchema: z.ZodType<Omit<JobSummary, "jobId">> = z.object({
  requester: hex(40),
  token: hex(40),
  label: z.string().optional(),
  createdAt: z.int(),
  createdAtBlock: z.int(),
  publishedAt: z.int().optional(),
  canceledAt: z.int().optional(),
  isSent: z.boolean(),
  expiry: z.int(),
  source: z.literal("cli").optional(),
});

export function toSummary({
  jobId,
  request,
  label,
  createdAt,
  createdAtBlock,
  publishedAt,
  canceledAt,
  transactions,
}: JobRecord): JobSummary {
  return {
    jobId,
    requester: request.requester,
    token: request.token,
    ...(label === undefined ? {} : { label }),
    createdAt,
    createdAtBlock,
    ...(publishedAt === undefined ? {} : { publishedAt }),
    ...(canceledAt === undefined ? {} : { canceledAt }),
    isSent: transactions.length > 0,
    expiry: request.expiry,
  };
}
