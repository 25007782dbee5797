// Says who may see an application. The next user of a shared tablet has the same cookies, so those aren't enough.
import type { Store } from "quorate/sdk/node";

/** `viewer` is set once the decision was shown. It's a random ID that only that page knows. */
type Session = { readonly expiresAtMs: number; readonly viewer?: string };

export type SessionStore = Pick<Store, "get" | "put" | "delete">;

const IDLE_LIMIT_MS = 120_000;
/** After the deadline, the applicant can still learn that they missed it. */
const GRACE_MS = 3_600_000;

/** Starts a check's session, which lasts through the trip to the consent page and the wait. */
export async function startSession(store: SessionStore, check: { id: string; deadline: number }): Promise<void> {
  await save(store, check.id, { expiresAtMs: check.deadline * 1_000 + GRACE_MS });
}

export async function findSession(store: SessionStore, id: string): Promise<Session | undefined> {
  const text = await store.get(toKey(id));
  const session: Session | undefined = text && JSON.parse(text);
  if (session === undefined || Date.now() < session.expiresAtMs) return session;

  await endSession(store, id);
  return undefined;
}

/** Whether a page may show the decision. The first one keeps it until it's idle, and any other ends the session. */
export async function claimDecision(store: SessionStore, id: string, viewer: string | undefined): Promise<boolean> {
  const session = await findSession(store, id);
  if (session === undefined) return false;

  const mayShow = viewer !== undefined && viewer === (session.viewer ?? viewer);
  await (mayShow ? save(store, id, { expiresAtMs: Date.now() + IDLE_LIMIT_MS, viewer }) : endSession(store, id));
  return mayShow;
}

export function endSession(store: SessionStore, id: string): Promise<void> {
  return store.delete(toKey(id));
}

function save(store: SessionStore, id: string, session: Session): Promise<void> {
  return store.put(toKey(id), JSON.stringify(session));
}

function toKey(id: string): string {
  return `session-${id}`;
}
