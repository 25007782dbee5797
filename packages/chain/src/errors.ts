import { FatalError, RetryableError } from "@quorate/core";

/** A source failed, timed out or refused. A retry or another source may succeed. */
export class SourceUnavailableError extends RetryableError {
  constructor(source: string, action: string, cause: unknown) {
    super(
      "SOURCE_UNAVAILABLE",
      `${source} did not answer ${action}. The follower will try again later, or use another endpoint.`,
      {
        cause,
        details: { source, action },
      },
    );
  }
}

/** A source has pruned the requested blocks or logs. */
export class HistoryPrunedError extends RetryableError {
  constructor(source: string, action: string, cause: unknown) {
    super(
      "HISTORY_PRUNED",
      `${source} doesn't keep history as far back as ${action}. ` +
        "Use an RPC endpoint that does, such as an archive node.",
      { cause, details: { source, action } },
    );
  }
}

/** A source's response contradicts itself, the request, or the block hashes. */
export class SourceLiedError extends RetryableError {
  constructor(source: string, what: string) {
    super(
      "SOURCE_LIED",
      `${source} gave a wrong answer: ${what}. It won't be used for a while. Replace it if this keeps happening.`,
      {
        details: { source, what },
      },
    );
  }
}

/** Too few sources agree on the chain. It's safe to wait and retry. */
export class SourcesDisagreeError extends RetryableError {
  constructor(height: number, needed: number) {
    super(
      "SOURCES_DISAGREE",
      `Fewer than ${needed} endpoints agree on a block at or below ${height}. The follower is waiting. ` +
        "Check the endpoints if this continues.",
      {
        details: { height, needed },
      },
    );
  }
}

/** RPC endpoints contradict each other about the same block, so one of them is lagging or dishonest. */
export class NodesDisagreeError extends RetryableError {
  constructor(method: string, needed: number) {
    super(
      "NODES_DISAGREE",
      `Your RPC endpoints contradict each other (${method}): no ${needed} of them agree. Nothing was done. Try ` +
        "again. If it keeps happening, one of them is wrong. " +
        "Compare them with another endpoint, and remove the wrong one.",
      { details: { method, needed } },
    );
  }
}

/** Too few RPC endpoints responded to form a quorum. */
export class NodesSilentError extends RetryableError {
  constructor(method: string, answered: number, needed: number, cause: unknown) {
    super(
      "NODES_SILENT",
      `Only ${answered} of your RPC endpoints answered (${method}), and ${needed} have to agree. ` +
        "Check the others, or add another endpoint.",
      { cause, details: { method, answered, needed } },
    );
  }
}

/** The endpoint now serves a different chain, usually because a local chain was restarted. */
export class ChainResetError extends FatalError {
  constructor(stored: string, found: string) {
    super(
      "CHAIN_RESET",
      `The chain was replaced: block 0 is ${found}, this state was made on ${stored}. ` +
        "Check the RPC URL. Delete this chain's state only if the old chain is gone, as after restarting a local one.",
      {
        details: { stored, found },
      },
    );
  }
}

/** No endpoint serves the expected chain. */
export class ChainMismatchError extends FatalError {
  constructor(expected: number, found: number, source: string) {
    super(
      "CHAIN_MISMATCH",
      `${source} serves chain ${found}, expected ${expected}. Correct the RPC URL or the chain id.`,
      {
        details: { expected, found, source },
      },
    );
  }
}

/** A reorg goes deeper than the stored headers. */
export class ReorgTooDeepError extends FatalError {
  constructor(oldest: number, head: number) {
    super(
      "REORG_TOO_DEEP",
      `The chain was reorganized below block ${oldest}, the oldest header kept here (new head ${head}). Check ` +
        "the endpoints. If the chain really changed, reset this follower's cursor. " +
        "Don't delete a server's data folder, which also holds its votes or records.",
      {
        details: { oldest, head },
      },
    );
  }
}
