import { isQuorateError, unixSeconds } from "@quorate/core/internal";
import type { Request, Response } from "express";
import type { ConsentContext } from "./context.ts";
import type { LoginAccount, LoginChecks } from "./login.ts";

/** How long a session lasts after its latest screen. */
export const IDLE_LIMIT_S = 120;

/** How long a decision lasts while its person is at the issuer's logout, or waits for their consent to be sent. */
export const WAIT_LIMIT_S = 600;

/** What a person chose. */
export type Decision = "agreed" | "declined";

/** One person's visit to one link. Without a login or a code, it only shows what became of their decision. */
export type Session = {
  readonly id: string;
  readonly secret: string;
  readonly login?: (LoginAccount & { readonly reference: string }) | undefined;
  readonly code?: string | undefined;
  readonly decision?: Decision | undefined;
  /** When it reaches the idle limit, in Unix seconds. Only a decision outlasts that. */
  readonly idleAt: number;
  /** The ID of the screen that shows it. Undefined between two screens. */
  readonly view?: string | undefined;
};

type Contents = {
  /** A sign-in that has begun. */
  readonly attempt: { readonly secret: string; readonly checks: LoginChecks };
  readonly session: Session;
  /** A screen that is still open. Its script deletes this cookie. */
  readonly [view: `view-${string}`]: true;
  /** The session that a link's sign-in left open at the issuer. It has no URL if the issuer offers no logout. */
  readonly issuer: { readonly secret: string; readonly logoutUrl: string | undefined };
  /** A logout that has begun, and what follows it. */
  readonly logout: { readonly secret: string; readonly search: string; readonly isSwitching?: boolean };
  /** The code of a browser that stays signed in, until the person gets another one. */
  readonly device: string;
};

const LIFETIMES_S: Readonly<Partial<Record<keyof Contents, number>>> = {
  attempt: 1_800,
  issuer: 86_400,
  logout: 86_400,
  device: 365 * 86_400,
};

/** A browser's cookies, with this request's changes. They're encrypted, so it can neither read nor forge them. */
export type Cookies = {
  get<Name extends keyof Contents>(name: Name): Contents[Name] | undefined;
  set<Name extends keyof Contents>(name: Name, value: Contents[Name], lifetimeS?: number): void;
  clear(name: keyof Contents): void;
};

/** Opens a request's cookies. */
export function openCookies({ state, config, clock }: ConsentContext, req: Request, res: Response): Cookies {
  const { vault } = state;
  const isSecure =
    req.secure || [config.login?.redirectUri, req.get("origin")].some((url) => url?.startsWith("https:"));
  const pairs = `${req.get("cookie")}`.matchAll(/(?:^|; )quorate-([\w-]+)=([\w-]+)/g);
  const texts = new Map(Array.from(pairs, ([, name, text]) => [name, text]));

  // Without a Path, a cookie belongs to the page's folder, behind whichever prefix a proxy adds.
  const write = (name: string, text: string, lifetimeS: number): void => {
    const flags = `${name.startsWith("view-") ? "" : "; HttpOnly"}; SameSite=Lax${isSecure ? "; Secure" : ""}`;
    res.append("Set-Cookie", `quorate-${name}=${text}; Max-Age=${lifetimeS}${flags}`);
  };

  return {
    get<Name extends keyof Contents>(name: Name) {
      const text = texts.get(name);
      if (text === undefined) return undefined;

      try {
        const [value, expiry] = vault.open<[Contents[Name], number]>(`cookie/${name}`, Buffer.from(text, "base64url"));
        return unixSeconds(clock) < expiry ? value : undefined;
      } catch (error) {
        if (isQuorateError(error, "STATE_CORRUPT")) return undefined;
        throw error;
      }
    },
    set(name, value, lifetimeS = LIFETIMES_S[name] ?? IDLE_LIMIT_S) {
      const sealed = vault.seal(`cookie/${name}`, [value, unixSeconds(clock) + lifetimeS]);
      const text = Buffer.from(sealed).toString("base64url");
      texts.set(name, text);
      write(name, text, lifetimeS);
    },
    clear(name) {
      if (texts.delete(name)) write(name, "", 0);
    },
  };
}
