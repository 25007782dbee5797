import { FatalError, isDiskFull, isQuorateError, QuorateError, RetryableError } from "@quorate/core/internal";

/** The CLI's exit codes. They're stable and documented. */
export const ExitCode = {
  /** Success. */
  Ok: 0,
  /** A bug. */
  Unexpected: 1,
  /** An invalid command line, file, setting or passphrase. */
  Usage: 2,
  /** The chain, a relay or the state folder is busy or unreachable, or it's too early. A retry may succeed. */
  Retryable: 3,
  /** Rejected by the contract or a policy, or for lack of funds. */
  Refused: 4,
  /** The job or query has no result: it was inconclusive, failed, or was never delivered or answered. */
  NoResult: 5,
  /** A certificate, link or receipt is amber: it has caveats. */
  Amber: 6,
  /** A certificate or receipt passed the offline checks, which a forged one can too. */
  Offline: 7,
  /** Stopped by Ctrl-C. Anything already started continues without this process. */
  Interrupted: 130,
} as const;
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

const noResult: ReadonlySet<string> = new Set([
  "JOB_INCONCLUSIVE",
  "JOB_FAILED",
  "JOB_REPORTED",
  "MAP_TASKS_FAILED",
  "PREVIEW_FAILED",
  "PREVIEW_WRONG",
  "RESULT_EMPTY",
  "RESULT_WRONG",
  "RESULT_EXPIRED",
  "RESULT_NOT_DELIVERED",
  "RESULT_MISMATCH",
  "RESULT_UNEXPECTED",
  "QUERY_EXPIRED",
]);

/** Other packages' error codes that mean bad user input. */
const usage: ReadonlySet<string> = new Set([
  "AGENT_CONFIG",
  "BACKUP_INVALID",
  "BUDGET_TOO_LOW",
  "BUILD_FAILED",
  "CERTIFICATE_INVALID",
  "CERTIFICATE_TITLE_INVALID",
  "CONSENT_REQUEST_INVALID",
  "DATASET_INVALID",
  "DOMAIN_CONFIG",
  "DRAW_NAME_INVALID",
  "ORIGIN_INVALID",
  "ORIGIN_MISMATCH",
  "ORIGIN_TOO_LARGE",
  "PAPERS_INVALID",
  "QUERIES_NOT_INSTALLED",
  "RECEIPT_INVALID",
  "STATEMENT_INVALID",
  "STATEMENT_VACUOUS",
  "VALUE_INVALID",
  "PASSPHRASE_EMPTY",
  "PASSPHRASE_WRONG",
  "POLICY_INVALID",
  "PROGRAM_UNUSABLE",
  "PROJECT_INCOMPLETE",
  "RELAY_CONFIG_INVALID",
  "STATE_MISSING",
  "TOKENS_INVALID",
  "TRUST_POLICY_INVALID",
]);

const usagePrefix = /^(USAGE|INVALID|CONFIG|FILE|KEYSTORE|KEY_STORE|MANIFEST|PACKAGE_(TOO|MALFORMED))_?/;

/** Error codes that mean busy or too early, whatever the error's class. */
const retryable: ReadonlySet<string> = new Set(["ALREADY_RUNNING", "DEVNET_RUNNING", "PORT_IN_USE"]);

export function getExitCode(error: unknown): ExitCode {
  if (!isQuorateError(error)) return ExitCode.Unexpected;
  const { code } = error;
  if (code === "INTERRUPTED") return ExitCode.Interrupted;
  if (code === "VERDICT_AMBER") return ExitCode.Amber;
  if (code === "VERDICT_OFFLINE") return ExitCode.Offline;
  if (noResult.has(code)) return ExitCode.NoResult;
  if (usage.has(code) || usagePrefix.test(code)) return ExitCode.Usage;
  return error instanceof RetryableError || retryable.has(code) ? ExitCode.Retryable : ExitCode.Refused;
}

/** A command was stopped by a signal. */
export class Interrupted extends QuorateError {
  /**
   * @param message - What continues without the command, and how to resume.
   * @param next - The command that resumes, if there is one.
   */
  constructor(message: string, next?: string) {
    super("INTERRUPTED", message, next === undefined ? {} : { details: { next } });
  }
}

const reasons: Readonly<Record<string, string>> = {
  EACCES: "permission is denied",
  EPERM: "it is not permitted",
  EROFS: "the file system is read-only",
  EISDIR: "it is a directory",
  ENOTDIR: "a part of the path is not a directory",
  ENOENT: "it does not exist",
  ENAMETOOLONG: "the name is too long",
  ELOOP: "its links form a loop",
};

/**
 * Gives file system errors a code. Other errors pass through.
 *
 * @param file - The path to report if the error has none.
 */
export function withErrorCode(error: unknown, file?: string): unknown {
  if (isQuorateError(error) || !(error instanceof Error)) return error;
  const { code = "", path = file, syscall } = error as NodeJS.ErrnoException;
  if (isDiskFull(error)) {
    // Errors on an open file descriptor have no path.
    return new FatalError(
      "FILE_UNUSABLE",
      `The disk is full, so ${path ?? "something"} couldn't be saved. Nothing that was saved before is lost. ` +
        "Free some space and run the command again.",
      { cause: error },
    );
  }
  if (path === undefined || syscall === undefined || !/^E[A-Z]+$/.test(code)) return error;
  return new FatalError(
    "FILE_UNUSABLE",
    `${path} cannot be used: ${reasons[code] ?? code} (${syscall}). ` +
      "Check path, permissions and disk, or name another folder with --home.",
    { cause: error, details: { path } },
  );
}
