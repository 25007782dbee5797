import type { MessagePort } from "node:worker_threads";

/** The settings of a session's worker thread. */
export type ThreadSettings = {
  readonly url: string;
  /** How long a session may be silent before others consider it dead. */
  readonly leaseMs: number;
  /** Receives a {@link SqlQuery} and sends a {@link Reply}. */
  readonly port: MessagePort;
  /** Becomes 1 when a reply is on the port. */
  readonly replied: Int32Array;
};

export type Failure = { readonly code?: string | undefined; readonly message: string };
export type SqlQuery = { readonly text: string; readonly values: readonly unknown[] } | "end";
export type Reply =
  | { readonly rows: readonly unknown[]; readonly isInTransaction: boolean }
  | { readonly failure: Failure };
/** An unsolicited message from the thread. */
export type Notice = "connected" | Failure;
