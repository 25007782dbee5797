// The data provider's login: Debian's Glewlwyd, with its packaged settings and a database of its own.
import assert from "node:assert/strict";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Page } from "playwright-core";
import type { User } from "../../../test/e2e/support/user.ts";
import type { Site } from "./caddy.ts";
import { waitForPort } from "./wait-for-port.ts";

export type Login = { readonly issuer: string; readonly clientSecret: string };

const SHARE = "/usr/share/glewlwyd";
const SCHEMA = "/usr/share/dbconfig-common/data/glewlwyd/install/sqlite3";
const PASSWORD = "an employee's password";

/** Starts it with the client, scope and claim of docs/operate/data-provider.md, and an account for each employee. */
export async function startGlewlwyd(
  user: User,
  site: Site,
  redirectUri: string,
  employees: readonly string[],
): Promise<Login> {
  const cwd = join(user.folder, "glewlwyd");
  await install(user, cwd, site);
  await user.open("glewlwyd --config-file glewlwyd.conf", { cwd }).waitFor(/Glewlwyd started/);
  await Promise.all(site.ports.map(waitForPort));

  let cookie = "";
  async function post(path: string, body: object): Promise<void> {
    const request = {
      method: "POST",
      headers: { "content-type": "application/json", cookie },
      body: JSON.stringify(body),
    };
    const response = await fetch(`http://127.0.0.1:${site.ports[0]}/api/${path}/`, request);
    assert.ok(response.ok, `${path}: ${response.status} ${await response.text()}`);
    cookie ||= response.headers.get("set-cookie")?.split(";")[0] ?? "";
  }

  const login = { issuer: `${site.url}/api/oidc`, clientSecret: randomUUID() };
  // Every new database has this administrator.
  await post("auth", { username: "admin", password: "password" });
  await post("scope", { name: "payroll", display_name: "Payroll", password_required: true });
  await post("mod/plugin", { module: "oidc", name: "oidc", parameters: getPluginSettings(login.issuer) });
  await post("client", {
    client_id: "quorate",
    name: "Harbor's consent page",
    confidential: true,
    client_secret: login.clientSecret,
    redirect_uri: [redirectUri],
    authorization_type: ["code"],
    // OpenID Connect's default.
    token_endpoint_auth_method: ["client_secret_basic"],
    scope: [],
  });
  for (const username of employees) await post("user", { username, password: PASSWORD, scope: ["openid", "payroll"] });
  return login;
}

async function install(user: User, cwd: string, { url, ports }: Site): Promise<void> {
  mkdirSync(cwd);
  const database = new DatabaseSync(join(cwd, "glewlwyd.sqlite"));
  database.exec(readFileSync(SCHEMA, "utf8"));
  database.close();

  const packaged = readFileSync(`${SHARE}/templates/glewlwyd-debian.conf.properties`, "utf8");
  const settings = [
    packaged.replace(/^(port|external_url|log_mode|@include)\b.*$/gm, ""),
    `port=${ports[0]}`,
    'bind_address="127.0.0.1"',
    `external_url="${url}"`,
    'log_mode="console"',
    `static_files_path="${cwd}/webapp/"`,
    'database={ type="sqlite3"; path="glewlwyd.sqlite"; }',
  ];
  writeFileSync(join(cwd, "glewlwyd.conf"), `${settings.join("\n")}\n`);

  // It follows no link out of its folder, and the package's config.json links to a folder.
  const copy = `cp -rL ${SHARE}/webapp .; rm -r webapp/config.json; cp ${SHARE}/templates/config.json webapp`;
  const { code, log } = await user.shell(copy, { cwd });
  assert.equal(code, 0, log);
}

function getPluginSettings(issuer: string): object {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  return {
    iss: issuer,
    "jwt-type": "rsa",
    "jwt-key-size": "256",
    key: privateKey.export({ type: "pkcs8", format: "pem" }),
    cert: publicKey.export({ type: "spki", format: "pem" }),
    "auth-type-code-enabled": true,
    "pkce-allowed": true,
    "allowed-scope": ["openid", "payroll"],
    claims: [{ name: "employee_id", "user-property": "username", type: "string", scope: ["payroll"] }],
  };
}

/** Logs in on Glewlwyd's page, which then returns to the client. */
export async function logIn(page: Page, employee: string): Promise<void> {
  await page.locator("#username").fill(employee);
  await page.locator("#password").fill(PASSWORD);
  await page.locator("#password").press("Enter");

  // Only the first login asks for the scope.
  const grant = page.getByRole("button", { name: "Grant access" });
  const proceed = page.getByRole("button", { name: "Continue" });
  await grant.or(proceed).first().waitFor();
  if (await grant.isVisible()) {
    await page.getByRole("checkbox", { name: "Payroll" }).check();
    await grant.click();
  }
  await proceed.click();
}
