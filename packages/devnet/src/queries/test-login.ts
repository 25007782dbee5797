// The local market's OpenID provider. Anyone can sign in as anyone, without a password.

import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { LoginConfig } from "@quorate/domain/internal";
import { readBody } from "@quorate/service/internal";
import type { Adapter, AdapterPayload, default as Provider } from "oidc-provider";
import type { Person } from "./people.ts";
import { testEmployees } from "./test-people.ts";

/** A running OpenID provider. */
export type TestLogin = {
  /** The `login` setting of the data provider at a URL. */
  getConfig(providerUrl: string): LoginConfig;
  /** Gives someone a button, like the test people. */
  addPerson(person: Person): void;
  stop(): Promise<void>;
};

const CLIENT = { clientId: "consent-page", claim: "employee", scope: "openid payroll", logoutRedirect: true };
const LIFETIME_S = 1_800;
const FORM = { most: 1_024, types: ["application/x-www-form-urlencoded"] };

const toRedirectUri = (providerUrl: string): string => `${providerUrl}/consent/callback`;

/** Starts the OpenID provider on a free port. Its library is loaded by the first request. */
export async function startTestLogin(providerUrls: readonly string[]): Promise<TestLogin> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clientSecret = randomUUID();
  const redirectUris = providerUrls.map(toRedirectUri);
  const people = [...testEmployees.values()];
  const lastLogins = new Map<string, number>();

  let loading: Promise<Provider> | undefined;
  server.on("request", (request, response) => {
    // There's no session to end, and the library's page for that case needs a script.
    const [path, search] = `${request.url}`.split("?");
    const back = new URLSearchParams(search).get("post_logout_redirect_uri") ?? "";
    if (path === "/session/end" && redirectUris.includes(back))
      return void response.writeHead(303, { location: back }).end();

    loading ??= createProvider(issuer, clientSecret, redirectUris);
    loading
      .then((provider) => handle(provider, people, lastLogins, request, response))
      .catch((error: Error) => {
        response.statusCode = 400;
        response.end(`The test login failed (${error.message}). Open the check's link again.`);
      });
  });

  return {
    getConfig: (providerUrl) => ({ ...CLIENT, issuer, clientSecret, redirectUri: toRedirectUri(providerUrl) }),
    addPerson: (person) => void people.push(person),
    async stop() {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  };
}

async function createProvider(issuer: string, secret: string, redirectUris: string[]): Promise<Provider> {
  const { default: Provider } = await import("oidc-provider");
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  const models = ["AccessToken", "Grant", "IdToken", "Interaction", "Session"];

  return new Provider(issuer, {
    adapter: createStore,
    clients: [{ client_id: CLIENT.clientId, client_secret: secret, redirect_uris: redirectUris }],
    claims: { payroll: [CLIENT.claim] },
    findAccount: (_, accountId) => ({ accountId, claims: () => ({ sub: accountId, [CLIENT.claim]: accountId }) }),
    pkce: { required: () => true },
    jwks: { keys: [privateKey.export({ format: "jwk" })] },
    // One browser plays many people, so the session's cookie is never sent back.
    cookies: { keys: [randomUUID()], long: { path: "/nowhere", sameSite: "lax" } },
    features: { devInteractions: { enabled: false } },
    ttl: Object.fromEntries(models.map((model) => [model, LIFETIME_S])),
    renderError(context, { error }) {
      context.body = `The test login failed (${error}). Open the check's link again.`;
    },
  });
}

/** The library's own store prints a warning that's meant for production. */
function createStore(): Adapter {
  const items = new Map<string, AdapterPayload>();
  return {
    upsert: async (id, payload) => void items.set(id, payload),
    find: async (id) => items.get(id),
    findByUid: async (uid) => [...items.values()].find((item) => item.uid === uid),
    findByUserCode: async (code) => [...items.values()].find((item) => item.userCode === code),
    consume: async (id) => void items.delete(id),
    destroy: async (id) => void items.delete(id),
    async revokeByGrantId(grantId) {
      for (const [id, item] of items) if (item.grantId === grantId) items.delete(id);
    },
  };
}

async function handle(
  provider: Provider,
  people: readonly Person[],
  lastLogins: Map<string, number>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!request.url?.startsWith("/interaction/")) return await provider.callback()(request, response);
  if (request.method !== "POST") return void response.setHeader("Content-Type", "text/html").end(renderForm(people));

  const accountId = new URLSearchParams(`${await readBody(request, response, FORM)}`).get("employee") ?? "";
  const grant = new provider.Grant({ accountId, clientId: CLIENT.clientId });
  grant.addOIDCScope(CLIENT.scope);

  // The consent page takes two logins in the same second for one, and only tests are that fast.
  const ts = Math.max(Math.floor(Date.now() / 1_000), (lastLogins.get(accountId) ?? 0) + 1);
  lastLogins.set(accountId, ts);

  await provider.interactionFinished(request, response, {
    login: { accountId, ts },
    consent: { grantId: await grant.save() },
  });
}

function renderForm(people: readonly Person[]): string {
  const buttons = people.map(({ number, name }) => `<button name="employee" value="${number}">${name}</button>`);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Test login</title>
<link rel="icon" href="data:,">
<style>
  body { max-width: 24rem; margin: auto; padding: 0 20px; font: 1rem/1.4 system-ui, sans-serif }
  input, button { box-sizing: border-box; width: 100%; margin-bottom: 8px; padding: 12px; font: inherit }
</style>
<h1>Test login</h1>
<p>A real data provider shows its own login here. Choose who you are.</p>
<form method="post">${buttons.join("")}</form>
<form method="post"><label>Or an employee number <input name="employee" required></label><button>Log in</button></form>
</html>`;
}
