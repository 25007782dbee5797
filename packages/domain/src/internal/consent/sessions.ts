// A session is an encrypted cookie that expires with the idle limit, so it survives a restart. Each screen renews it,
// and comes with a second cookie that the browser deletes on leaving. A reload asks for the next screen before that.
import { randomUUID } from "node:crypto";
import { type Clock, unixSeconds } from "@quorate/core/internal";
import { type Cookies, type Decision, IDLE_LIMIT_S, type Session, WAIT_LIMIT_S } from "./cookies.ts";

/** A screen that belongs to a session, and how long it may stay open. */
export type View = { readonly id: string; readonly limitS: number };

/** A session that is open at the issuer. */
export type IssuerSession = { readonly canEnd: boolean; readonly leadsBack: boolean };

/** A browser has one session at a time. */
export type Sessions = {
  /** @param secret Only finds the session of this link. */
  find(secret?: string): Session | undefined;
  /** Ends the last session, and starts another. */
  start(session: Omit<Session, "id" | "view" | "idleAt">): void;
  /** Drops the login. A code works once, so it stays in case an import voids the consent. */
  decide(secret: string, decision: Decision): void;
  /** Renews a link's session for one more screen. */
  show(secret: string, limitS: number): View | undefined;
  end(): void;
};

/** Creates the sessions of a server, and returns the function that opens a browser's. */
export function createSessions(clock: Clock): (cookies: Cookies) => Sessions {
  /** When the last cookie of each ended session expires. Until then, a copy of it has to be refused. */
  const ended = new Map<string, number>();

  const revoke = (id: string): void => {
    const now = unixSeconds(clock);
    for (const [old, expiry] of ended) {
      if (expiry > now) break;
      ended.delete(old);
    }
    ended.set(id, now + WAIT_LIMIT_S);
  };

  return (cookies) => {
    const replace = (next: Omit<Session, "idleAt"> | undefined, limitS = IDLE_LIMIT_S): void => {
      const last = cookies.get("session");
      if (last?.view !== undefined) cookies.clear(`view-${last.view}`);
      if (last !== undefined && last.id !== next?.id) revoke(last.id);

      if (next === undefined) cookies.clear("session");
      else cookies.set("session", { ...next, idleAt: unixSeconds(clock) + IDLE_LIMIT_S }, limitS);
    };

    const find: Sessions["find"] = (secret) => {
      const session = cookies.get("session");
      if (session === undefined) return undefined;

      const isLeft = session.view !== undefined && cookies.get(`view-${session.view}`) === undefined;
      if (isLeft || ended.has(session.id)) return void replace(undefined);
      if (secret !== undefined && secret !== session.secret) return undefined;
      return unixSeconds(clock) < session.idleAt ? session : { ...session, code: undefined };
    };

    return {
      find,
      start: (session) => replace({ ...session, id: randomUUID() }),
      decide(secret, decision) {
        // The ID stays, because a double tap arrives with the cookie from before the first.
        const { id = randomUUID(), code } = find(secret) ?? {};
        replace({ id, secret, code, decision }, WAIT_LIMIT_S);
      },
      show(secret, limitS) {
        const session = find(secret);
        if (session === undefined) return undefined;

        const view = randomUUID();
        replace({ ...session, view }, limitS);
        cookies.set(`view-${view}`, true, limitS);
        return { id: view, limitS };
      },
      end: () => replace(undefined),
    };
  };
}
