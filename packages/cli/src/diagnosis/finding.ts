import { withErrorCode } from "../framework/exit-codes.ts";

/** One line of `network check`. A warning is something to fix, although the market works. */
export type Finding = {
  readonly status: "ok" | "warning" | "failed";
  readonly subject: string;
  /** What was seen, and what to do about it. */
  readonly text: string;
};

/** Runs a check, whose own failure is a finding too. */
export async function attempt(subject: string, check: () => Promise<readonly Finding[]>): Promise<readonly Finding[]> {
  try {
    return await check();
  } catch (error) {
    const [text = ""] = (withErrorCode(error) as Error).message.split("\n");
    return [{ status: "failed", subject, text }];
  }
}
