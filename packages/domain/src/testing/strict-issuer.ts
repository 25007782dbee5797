// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import { generateKeyPairSync, sign } from "node:crypto";
import type { TestContext } from "node:test";
import { listenHttp } from "@quorate/service/internal";
import express from "express";

/** How an issuer treats its one client, and the browser's session. */
export type IssuerBehavior = {
  /** The only way in which the client may send its secret. Default: `basic`. */
  readonly method?: "basic" | "unescaped basic" | "post";
  /** The age of a session that is open already. It's reused unless the request asks for a new login. */
  readonly sessionAgeS?: number;
  readonly ignoresPrompt?: boolean;
  readonly omitsAuthTime?: boolean;
  /** The `auth_time` of every token. */
  readonly fixedAuthTime?: number;
  readonly clockOffsetS?: number;
};

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });

/** Starts an OpenID provider that signs in `E1` for the client `page` with the secret `r-i/ght`, and returns its URL. */
export async function startIssuer(
  t: TestContext,
  behavior: IssuerBehavior,
  getCallback: () => string,
): Promise<string> {
  const { method = "basic", sessionAgeS = 0, ignoresPrompt, omitsAuthTime, clockOffsetS = 0 } = behavior;
  const app = express();
  const server = await listenHttp(app, { host: "127.0.0.1", port: 0, connections: 16 });
  t.after(() => server.close());

  const issuer = server.url;
  app.get("/.well-known/openid-configuration", (_, response) =>
    response.json({
      issuer,
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
      token_endpoint_auth_methods_supported: ["client_secret_basic", "client_secret_post"],
      id_token_signing_alg_values_supported: ["ES256"],
    }),
  );

  let claims = {};
  app.get("/authorize", ({ query }, response) => {
    // As Glewlwyd 2.7.5 does.
    if (query.max_age === "0")
      return response.redirect(
        `${getCallback()}?state=${query.state}&error=invalid_request&error_description=max_age+invalid`,
      );

    const iat = Math.floor(Date.now() / 1_000) + clockOffsetS;
    const logsInAgain = query.prompt === "login" && !ignoresPrompt;
    const authTime = logsInAgain ? iat : iat - sessionAgeS;
    const statesTime = query.max_age !== undefined && !omitsAuthTime;

    claims = {
      iss: issuer,
      aud: "page",
      sub: "E1",
      iat,
      exp: iat + 3_600,
      nonce: query.nonce,
      ...(statesTime && { auth_time: behavior.fixedAuthTime ?? authTime }),
    };
    response.redirect(`${getCallback()}?code=code&state=${query.state}`);
  });

  app.post("/token", express.urlencoded(), ({ headers, body }, response) => {
    response.set("Date", new Date(Date.now() + clockOffsetS * 1_000).toUTCString());
    const isClient = {
      basic: headers.authorization === `Basic ${btoa("page:r%2Di%2Fght")}`,
      "unescaped basic": headers.authorization === `Basic ${btoa("page:r-i/ght")}`,
      post: body.client_secret === "r-i/ght",
    }[method];
    if (isClient) return response.json({ access_token: "token", token_type: "Bearer", id_token: signToken(claims) });

    // Glewlwyd's words.
    if (method === "unescaped basic") return response.status(403).json({ error: "unauthorized_client" });

    if (headers.authorization !== undefined) response.set("WWW-Authenticate", 'Basic realm="issuer"');
    return response.status(401).json({ error: "invalid_client", error_description: "Wrong secret or method." });
  });
  return issuer;
}

function signToken(claims: object): string {
  const text = [{ alg: "ES256" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}
