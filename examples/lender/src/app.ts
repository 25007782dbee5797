import { hash, randomUUID } from "node:crypto";
import { fileURLToPath } from "node:url";
import express, { type ErrorRequestHandler, type Express } from "express";
import { type Checks, isQuorateError } from "quorate/sdk/node";
import { isApproved } from "./decisions.ts";

export type Settings = {
  /** This site's public URL. */
  readonly origin: string;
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

export function createApp(quorate: Checks, { origin, providerUrl, rpc, testKeys }: Settings): Express {
  const app = express();
  app.use(express.static(PAGES, { extensions: ["html"] }));
  app.get("/quorate-receipt.js", (_request, response) => response.sendFile(VERIFIER, { dotfiles: "allow" }));

  app.post("/apply", express.urlencoded(), async (request, response) => {
    // A real lender takes these from an ID that it has verified.
    const { name, birthDate, documentNumber } = request.body ?? {};
    const [application, secret] = [randomUUID(), randomUUID()];

    const check = await quorate.startCheck({
      id: toCheckId(application, secret),
      statement: QUESTION,
      identityDocument: { name, birthDate, documentNumber },
      providerUrl,
      maxPrice: "25",
      askerName: "Harbor Loans",
      returnUrl: `${origin}/result?application=${application}`,
    });

    // The secret stays out of the return URL, so that a forwarded link doesn't lead to the answer.
    // The path gives each application its own cookie.
    const secure = origin.startsWith("https:");
    response.cookie("secret", secret, { path: `/decision/${application}`, httpOnly: true, sameSite: "lax", secure });
    response.redirect(303, check.url);
  });

  app.post("/decision/:application", async (request, response) => {
    const secret = request.headers.cookie?.match(/(?:^|; )secret=([\w-]+)/)?.[1] ?? "";

    // Pays once, however often it's called, and verifies the proof.
    const result = await quorate.finishCheck(toCheckId(request.params.application, secret), { wait: false });
    response.json({ ...result, approved: isApproved(result, testKeys), rpc, testKeys });
  });

  return app.use(handleError);
}

/** Derives the ID, so that a browser can't name the check of another application or question. */
function toCheckId(application: string, secret: string): string {
  return hash("sha256", JSON.stringify([QUESTION, application, secret]));
}

const handleError: ErrorRequestHandler = (error, _request, response, _next) => {
  response.type("text");
  if (isQuorateError(error, "PAPERS_INVALID")) return response.status(400).send(error.message);
  if (isQuorateError(error, "CHECK_UNKNOWN"))
    return response.status(404).send("Open this page in the browser where you applied.");

  console.error(error);
  return response.status(503).send("We can't check your income right now.");
};
