import { isQuorateError, unixSeconds } from "@quorate/core/internal";
import type { Request, Response } from "express";
import type { ConsentContext } from "./context.ts";
import type { LoginAccount, LoginChecks, Logout } from "./login.ts";

/** What a person chose. */
export type Decision = "agreed" | "declined";

type Contents = {
  /** A sign-in that has begun. */
  readonly attempt: { readonly secret: string; readonly checks: LoginChecks };
  /** A sign-in, which is valid for one link. One without `account` needn't be fresh, so it doesn't count. */
  readonly login: { readonly secret: string; readonly reference: string; readonly account?: LoginAccount | undefined };
  /** The session that a link's sign-in left open at the issuer. */
  readonly issuer: { readonly secret: string; readonly logout: Logout };
  /** A browser that has signed out of a link. It opens no record, and only shows what became of its decision. */
  readonly ending: { readonly secret: string; readonly decision: Decision | undefined };
  /** A redeemed code, which is valid for one link. */
  readonly code: { readonly secret: string; readonly code: string };
  /** The code of a browser that stays signed in, until the person gets another one. */
  readonly device: string;
};

const LIFETIMES_S: Readonly<Record<keyof Contents, number>> = {
  attempt: 1_800,
  login: 1_800,
  issuer: 86_400,
  ending: 1_800,
  code: 1_800,
  device: 365 * 86_400,
};

/** One request's cookies. They're encrypted, so a browser can neither read nor forge them. */
export type Cookies = {
  get<Name extends keyof Contents>(name: Name): Contents[Name] | undefined;
  set<Name extends keyof Contents>(name: Name, value: Contents[Name]): void;
  clear(name: keyof Contents): void;
};

/** Opens a request's cookies. */
export function openCookies({ state, config, clock }: ConsentContext, req: Request, res: Response): Cookies {
  const { vault } = state;
  const isSecure =
    req.secure || [config.login?.redirectUri, req.get("origin")].some((url) => url?.startsWith("https:"));

  // Without a Path, a cookie belongs to the page's folder, behind whichever prefix a proxy adds.
  const write = (name: string, text: string, lifetimeS: number): void => {
    const attributes = `Max-Age=${lifetimeS}; HttpOnly; SameSite=Lax${isSecure ? "; Secure" : ""}`;
    res.append("Set-Cookie", `quorate-${name}=${text}; ${attributes}`);
  };

  return {
    get<Name extends keyof Contents>(name: Name) {
      const text = req.get("cookie")?.match(`(?:^|; )quorate-${name}=([\\w-]+)`)?.[1];
      if (text === undefined) return undefined;

      try {
        const [value, expiry] = vault.open<[Contents[Name], number]>(`cookie/${name}`, Buffer.from(text, "base64url"));
        return unixSeconds(clock) < expiry ? value : undefined;
      } catch (error) {
        if (isQuorateError(error, "STATE_CORRUPT")) return undefined;
        throw error;
      }
    },
    set(name, value) {
      const sealed = vault.seal(`cookie/${name}`, [value, unixSeconds(clock) + LIFETIMES_S[name]]);
      write(name, Buffer.from(sealed).toString("base64url"), LIFETIMES_S[name]);
    },
    clear: (name) => write(name, "", 0),
  };
}
