// A browser can strip the request for a new login, so the ID token has to prove that there was one.
import { type Clock, unixSeconds } from "@quorate/core/internal";
import type { IDToken } from "openid-client";
import { LoginRefused } from "./login-problems.ts";

/** Accepts a login only once, after its sign-in began, and soon after it happened. */
export type FreshnessCheck = {
  /** Takes the `Date` header of the issuer's response, so that a clock that's off locks nobody out. */
  noteIssuerTime(date: string | null): void;
  /**
   * @param startedAt When the person pressed "Sign in", in Unix seconds.
   * @throws LoginRefused
   */
  accept(idToken: IDToken, startedAt: number): void;
};

/** Both sides round their times, and an issuer's servers may differ a little. */
const TOLERANCE_S = 5;

/** An issuer may date the login from the password, and a second factor by text or email can take minutes. */
const MAX_LOGIN_AGE_S = 600;

const OPT_OUT =
  "If the issuer can't do that, set login.allowStaleLogin. The next user of a shared device can then read a record.";

/** Creates the check. */
export function createFreshnessCheck(clock: Clock): FreshnessCheck {
  // Logins from before a restart aren't remembered, so they may have been used.
  const rememberedSince = unixSeconds(clock);
  /** When each used login can be forgotten. */
  const used = new Map<string, number>();
  let offsetS = 0;

  const forgetOld = (now: number): void => {
    for (const [login, until] of used) {
      if (until >= now) return;
      used.delete(login);
    }
  };

  return {
    noteIssuerTime(date) {
      const issuerMs = Date.parse(date ?? "");
      offsetS = Number.isNaN(issuerMs) ? 0 : issuerMs / 1_000 - unixSeconds(clock);
    },

    accept({ sub: account, iat: issuedAt, auth_time: loggedInAt }, startedAt) {
      // Glewlwyd always sends 0, so signing in again wouldn't help.
      if (typeof loggedInAt !== "number" || loggedInAt === 0)
        throw new LoginRefused("setup", `The ID token has no auth_time, which has to prove a fresh login. ${OPT_OUT}`);

      // Entra backdates `iat`, so that can only make a login older.
      const now = unixSeconds(clock);
      const ageS = Math.max(now + offsetS, issuedAt) - loggedInAt;
      if (ageS > now - startedAt + TOLERANCE_S) {
        const reason = `The issuer has to ask for a new login, but reused a session from ${ageS} s ago, or a clock is off.`;
        throw new LoginRefused("stale", `${reason} ${OPT_OUT}`);
      }

      if (ageS > Math.min(MAX_LOGIN_AGE_S, now - rememberedSince + TOLERANCE_S))
        throw new LoginRefused("slow", `The login was ${ageS} s ago, which is too long ago or before a restart.`);

      // Someone may have begun this sign-in earlier, and waited for the person to log in for another one.
      const login = `${loggedInAt} ${account}`;
      forgetOld(now);
      if (used.has(login)) throw new LoginRefused("stale", "Another sign-in has already used this login.");
      used.set(login, now - ageS + MAX_LOGIN_AGE_S + TOLERANCE_S);
    },
  };
}
