import type { MessagePort } from "node:worker_threads";

/** What the thread of a session starts with. */
export type ThreadSettings = {
  readonly url: string;
  /** Silence after which others take a session for dead. */
  readonly leaseMs: number;
  /** Takes a {@link SqlQuery} and gives a {@link Reply}. */
  readonly port: MessagePort;
  /** Becomes 1 when a reply is on the port. */
  readonly replied: Int32Array;
};

export type Failure = { readonly code?: string | undefined; readonly message: string };
export type SqlQuery = { readonly text: string; readonly values: readonly unknown[] } | "end";
export type Reply = { readonly rows: readonly unknown[] } | { readonly failure: Failure };
/** What the thread says without being asked. */
export type Notice = "connected" | "notified" | Failure;
