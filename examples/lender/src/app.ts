import { hash, randomUUID } from "node:crypto";
import { fileURLToPath } from "node:url";
import express, { type ErrorRequestHandler, type Express, type Request } from "express";
import { type Checks, isQuorateError } from "quorate/sdk/node";
import { findName, isApproved, saveApplication } from "./decisions.ts";
import { fetchIdentifier, readForm } from "./form.ts";
import { claimDecision, endSession, findSession, type SessionStore, startSession } from "./sessions.ts";

export type Settings = {
  /** This site's public URL. */
  readonly origin: string;
  /** Holds the sessions and decisions. Shared by all replicas. */
  readonly store: SessionStore;
  /** The data provider that you trust. The local market has a default. */
  readonly providerUrl?: string | undefined;
  /** RPC endpoints for the applicant's browser, so without API keys. */
  readonly rpc: readonly string[];
  /** Accepts a testnet's keys, with which anyone can forge a proof. */
  readonly testKeys?: boolean;
};

const QUESTION = { attribute: "annual income", atLeast: "100000 USD" };
const PAGES = fileURLToPath(new URL("../public", import.meta.url));
const VERIFIER = fileURLToPath(import.meta.resolve("quorate/packages/receipt-check/quorate-receipt.js"));

export function createApp(quorate: Checks, { origin, store, providerUrl, rpc, testKeys }: Settings): Express {
  const app = express();
  app.get("/quorate-receipt.js", (_request, response) => response.sendFile(VERIFIER, { dotfiles: "allow" }));
  app.use(express.urlencoded(), (_request, response, next) => {
    response.set("Cache-Control", "no-store");
    next();
  });
  app.use(express.static(PAGES, { extensions: ["html"] }));

  let identifier: string | undefined;
  app.get("/identifier", async (_request, response) => {
    identifier ??= await fetchIdentifier(providerUrl);
    response.json({ identifier });
  });

  // A browser has one application at a time.
  const endApplication = (request: Request): Promise<void> => {
    const { application, secret } = readCookie(request);
    return endSession(store, toCheckId(application, secret));
  };

  app.post("/apply", async (request, response) => {
    await endApplication(request);

    // A real lender takes these from an ID that it has verified.
    const { form, errors } = readForm(request.body);
    if (Object.keys(errors).length > 0) return void response.status(400).json({ errors });

    const [application, secret] = [randomUUID(), randomUUID()];
    const check = await quorate.startCheck({
      id: toCheckId(application, secret),
      statement: QUESTION,
      identityDocument: form,
      providerUrl,
      maxPrice: "25",
      askerName: "Harbor Loans",
      returnUrl: `${origin}/result?application=${application}`,
    });
    await saveApplication(store, check.id, form.name);
    await startSession(store, check);

    // The secret stays out of the return URL, so that a forwarded link doesn't lead to the answer.
    const secure = origin.startsWith("https:");
    response.cookie("application", `${application}.${secret}`, { httpOnly: true, sameSite: "lax", secure });
    response.json({ url: check.url });
  });

  app.post("/decision/:application", async (request, response) => {
    const id = toCheckId(request.params.application, readCookie(request).secret);
    if ((await findSession(store, id)) === undefined) return void response.sendStatus(404);

    // Pays once, however often it's called, and verifies the proof.
    const result = await quorate.finishCheck(id, { wait: false });
    if (result.status === "pending") return void response.json(result);

    const name = await findName(store, id);
    if (!(await claimDecision(store, id, request.body?.viewer))) return void response.sendStatus(404);

    response.json({ ...result, name, approved: isApproved(result, testKeys), rpc, testKeys });
  });

  app.post("/sign-out", async (request, response) => {
    await endApplication(request);
    response.redirect(303, "/");
  });

  return app.use(handleError);
}

function readCookie(request: Request): { application: string; secret: string } {
  const [, application = "", secret = ""] =
    request.get("cookie")?.match(/(?:^|; )application=([\w-]+)\.([\w-]+)/) ?? [];
  return { application, secret };
}

/** Derives the ID, so that a browser can't name the check of another application or question. */
function toCheckId(application: string, secret: string): string {
  return hash("sha256", JSON.stringify([QUESTION, application, secret]));
}

const handleError: ErrorRequestHandler = (error, _request, response, _next) => {
  if (isQuorateError(error, "PAPERS_INVALID")) return response.status(400).json({ errors: { form: error.message } });
  if (isQuorateError(error, "CHECK_UNKNOWN")) return response.sendStatus(404);

  console.error(error);
  return response.status(503).json({});
};
