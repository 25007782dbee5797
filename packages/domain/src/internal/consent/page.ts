import { randomBytes } from "node:crypto";
import { isQuorateError } from "@quorate/core";
import { createRateLimiter, createSourceResolver, readBody } from "@quorate/service/internal";
import { type DomainErrorCode, domainError, domainErrors } from "@quorate/wire/internal";
import { type Request, type Response, Router } from "express";
import type { ConsentContext } from "./context.ts";
import { IDLE_LIMIT_S, openCookies, WAIT_LIMIT_S } from "./cookies.ts";
import { english } from "./english.ts";
import { german } from "./german.ts";
import { SCRIPT_SOURCES, STYLE_SOURCE } from "./layout.ts";
import { createLinks } from "./links.ts";
import { createLogin } from "./login.ts";
import type { LogoutWatch } from "./logout-watch.ts";
import { renderScreen, type Screen } from "./screens.ts";
import { createSessions } from "./sessions.ts";
import { catchUpLogout, findIssuerSession, submitSignOut } from "./sign-out.ts";
import { finishLogin, showLink, submitForm } from "./steps.ts";
import type { Step, Visit } from "./visit.ts";

const HEADERS = {
  // There's no form-action, because browsers apply it to the redirects of the login and the asker's site too.
  "Content-Security-Policy": `default-src 'none'; script-src ${SCRIPT_SOURCES}; style-src ${STYLE_SOURCE}; img-src data:; base-uri 'none'; frame-ancestors 'none'`,
  "X-Frame-Options": "DENY",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "same-origin",
  "Cache-Control": "no-store",
  "X-Robots-Tag": "noindex",
};

const FORM = { most: 1_024, types: ["application/x-www-form-urlencoded"] };
const REFRESH_S = 2;

/** Creates the routes of the consent page. */
export function createConsentPage(context: ConsentContext, logout: Pick<LogoutWatch, "leadsBack"> | undefined): Router {
  const { config, logger } = context;
  const login = config.login && createLogin(config.login, context.clock);
  const findLink = createLinks(context);
  const openSessions = createSessions(context.clock);
  const getSource = createSourceResolver(randomBytes(32));
  const reads = createRateLimiter(config.limits.readsPerMinute);
  const writes = createRateLimiter(config.limits.writesPerMinute);

  const takeStep = async (req: Request, res: Response, visit: Visit, url: URL): Promise<Step> => {
    const isPost = req.method === "POST";
    const source = getSource(req);
    if (!(isPost ? writes : reads).spend(source)) throw domainError("RATE_LIMITED", "Too many requests.");
    if (!isOwnNavigation(req)) throw domainError("CANNOT_ANSWER", "Another page made this request.");

    const [secret, query] = [`${req.params.secret}`, url.searchParams];
    if (secret === "callback") return await finishLogin(visit, query);

    const form = isPost ? new URLSearchParams(`${await readBody(req, res, FORM)}`) : undefined;
    if (form?.get("action") === "signOut") return submitSignOut(visit, secret);
    if (visit.sessions.find()?.view === query.get("left")) visit.sessions.end();

    const link = await findLink(secret, source);
    if (typeof link === "object" && form !== undefined) return await submitForm(visit, link, form);

    const notice = form?.get("action") === "agree" || query.has("unsent") ? "unsent" : undefined;
    const step: Step =
      typeof link === "object" ? await showLink(visit, link, query) : { kind: link ?? "ended", notice };
    return step.kind === "redirect" || isPost ? step : (catchUpLogout(visit, secret, url.search) ?? step);
  };

  const toFailure = (error: unknown, res: Response): Screen => {
    const known = isQuorateError(error) ? domainErrors[error.code as DomainErrorCode] : undefined;
    if (known === undefined) logger.warn("consent_page_failed", { error });
    res.status(known?.status ?? 503);
    return { kind: "failed" };
  };

  const handle = async (req: Request, res: Response): Promise<void> => {
    res.set(HEADERS);
    const cookies = openCookies(context, req, res);
    const logoutLeadsBack = logout?.leadsBack === true;
    const visit = { ...context, login, logoutLeadsBack, cookies, sessions: openSessions(cookies) };
    const url = new URL(req.url, "http://localhost");
    const step = await takeStep(req, res, visit, url).catch((error: unknown) => toFailure(error, res));
    if (step.kind === "redirect") return res.redirect(303, step.url);

    if (step.kind === "ended" && step.link === undefined) res.status(404);
    if (step.kind === "refused") res.status(403);
    if (step.kind === "sending") res.set("Refresh", `${REFRESH_S}`);

    const secret = `${req.params.secret}`;
    const keepsSession = isOwnNavigation(req) && step.notice !== "signedOut";
    const limitS = step.kind === "sending" ? WAIT_LIMIT_S : IDLE_LIMIT_S;
    const view = keepsSession ? visit.sessions.show(secret, limitS) : undefined;
    const words = req.acceptsLanguages("en", "de") === "de" ? german : english;
    res
      .type("html")
      .send(renderScreen(step, { ...config, words, view, issuerSession: findIssuerSession(visit, secret) }));
  };

  // An asker's web app may test whether its link opens. That reads no cookie, and shows nothing about the person.
  const probe = async (req: Request, res: Response): Promise<void> => {
    res.set({ "Access-Control-Allow-Origin": "*", "Cache-Control": "no-store" });
    const source = getSource(req);
    if (!reads.spend(source)) return void res.sendStatus(429);

    try {
      res.status(typeof (await findLink(`${req.params.secret}`, source)) === "object" ? 200 : 404);
    } catch (error) {
      toFailure(error, res);
    }
    res.end();
  };

  const router = Router({ strict: true, caseSensitive: true });
  router.route("/consent/:secret").head(probe).get(handle).post(handle);
  return router;
}

/** Refuses frames, a script's requests, and other origins' forms. Old browsers rely on SameSite and the review's token. */
function isOwnNavigation(req: Request): boolean {
  const { "sec-fetch-dest": destination = "document", "sec-fetch-site": site = "same-origin" } = req.headers;
  return destination === "document" && (req.method !== "POST" || site === "same-origin");
}
