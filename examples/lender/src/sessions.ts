// Says who may see an application. The next user of a shared tablet has the same cookies, so those aren't enough.
import { setTimeout as delay } from "node:timers/promises";
import type { Store } from "quorate/sdk/node";

/** `viewer` is set once the decision was shown. It's a random ID that only that page knows. */
type Session = { readonly expiresAtMs: number; readonly viewer?: string };

export type SessionStore = Pick<Store, "get" | "put" | "delete" | "lock">;

const IDLE_LIMIT_MS = 120_000;
/** After the deadline, the applicant can still learn that they missed it. */
const GRACE_MS = 3_600_000;
const LOCK_RETRY_MS = 50;

/** Starts a check's session, which lasts through the trip to the consent page and the wait. */
export async function startSession(store: SessionStore, check: { id: string; deadline: number }): Promise<void> {
  await save(store, check.id, { expiresAtMs: check.deadline * 1_000 + GRACE_MS });
}

export async function findSession(store: SessionStore, id: string): Promise<Session | undefined> {
  const text = await store.get(toKey(id));
  const session: Session | undefined = text && JSON.parse(text);
  if (session === undefined || Date.now() < session.expiresAtMs) return session;

  await store.delete(toKey(id));
  return undefined;
}

/** Whether a page may show the decision. The first one keeps it until it's idle, and any other ends the session. */
export async function claimDecision(store: SessionStore, id: string, viewer: string | undefined): Promise<boolean> {
  await using _lock = await lockSession(store, id);
  const session = await findSession(store, id);
  if (session === undefined) return false;

  const mayShow = viewer !== undefined && viewer === (session.viewer ?? viewer);
  await (mayShow ? save(store, id, { expiresAtMs: Date.now() + IDLE_LIMIT_MS, viewer }) : store.delete(toKey(id)));
  return mayShow;
}

export async function endSession(store: SessionStore, id: string): Promise<void> {
  if ((await findSession(store, id)) === undefined) return;

  await using _lock = await lockSession(store, id);
  await store.delete(toKey(id));
}

/** Without it, two pages could both be the first, or a page could bring back a session that has just ended. */
async function lockSession(store: SessionStore, id: string): Promise<AsyncDisposable> {
  for (;;) {
    const unlock = await store.lock(toKey(id));
    if (unlock !== undefined) return { [Symbol.asyncDispose]: unlock };
    await delay(LOCK_RETRY_MS);
  }
}

function save(store: SessionStore, id: string, session: Session): Promise<void> {
  return store.put(toKey(id), JSON.stringify(session));
}

function toKey(id: string): string {
  return `session-${id}`;
}
