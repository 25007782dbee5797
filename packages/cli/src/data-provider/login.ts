import { FatalError } from "@quorate/core";
import type { LogoutSupport } from "@quorate/domain/internal";
import type { Command } from "commander";
import { hasJoined, readMembership } from "../directory/store.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { readTextFile } from "../input/json-file.ts";
import { loadDataProvider } from "./access.ts";
import {
  buildDataProviderConfig,
  type DataProviderSettings,
  readDataProviderSettings,
  writeDataProviderSettings,
} from "./settings.ts";

type LoginOptions = {
  readonly clientId: string;
  readonly clientSecretFile?: string;
  readonly claim: string;
  readonly scope: string;
  readonly url?: string;
  readonly allowStaleLogin?: boolean;
};

const LOGOUT_LINES: Readonly<Record<LogoutSupport, string>> = {
  allowed: "The issuer allows it as a post-logout redirect URI.",
  unknown: "Allow it as a post-logout redirect URI too. This issuer doesn't show whether you have.",
  none: "This issuer offers no logout, so people stay signed in there. Your consent page tells them.",
};

/** Registers `data-provider login`. */
export function loginCommand(command: Command): void {
  command
    .command("login <issuer>")
    .description("let people sign in to your consent page with your OpenID Connect login")
    .requiredOption("--client-id <id>", "the client that you registered at the issuer")
    .option("--client-secret-file <file>", "file with its secret, unless it's a public client")
    .option("--claim <name>", "the claim that holds a person's reference", "sub")
    .option("--scope <scopes>", "the scopes that release that claim", "openid")
    .option("--url <url>", "your server's public URL (default: the one you joined with)")
    .option(
      "--allow-stale-login",
      "accept an open session, if the issuer can't prove a fresh login. Unsafe on shared devices",
    )
    .action(action(connectLogin));
}

async function connectLogin(context: Context, issuer: string, options: LoginOptions): Promise<void> {
  const { home, output } = context;
  const { clientId, clientSecretFile, claim, scope, allowStaleLogin } = options;
  const settings = readDataProviderSettings(home);

  const url = options.url ?? (hasJoined(home) ? readMembership(context).dataProviderUrl : undefined);
  if (url === undefined) throw new FatalError("USAGE_COMMAND_LINE", "Name your server's public URL with --url.");

  const redirectUri = `${url.replace(/\/$/, "")}/consent/callback`;
  const clientSecret = clientSecretFile && readTextFile(clientSecretFile, "client secret").trim();
  const login = { issuer, clientId, clientSecret, redirectUri, claim, scope, allowStaleLogin, logoutRedirect: true };
  const { parseDomainConfig, checkLogout } = await loadDataProvider();
  parseDomainConfig({ ...buildDataProviderConfig(context), login });
  const logout = await checkLogout(login);

  const file = writeDataProviderSettings(home, { ...settings, login });
  if (allowStaleLogin)
    output.warn("On a shared device, the next user can now read the last person's record, and agree for them.");
  output.result({ redirectUri, logout, settings: file }, [
    `Saved in ${file}. At the issuer, allow this redirect URI: ${redirectUri}`,
    LOGOUT_LINES[logout],
    ...describeMissingLinks(context, settings),
    "Then restart your server, and try a check about yourself.",
  ]);
}

/** A line for an operator whose consent page lacks a link that people need. */
export function describeMissingLinks(
  { next }: Context,
  { privacyUrl, contact }: DataProviderSettings,
): readonly string[] {
  if (privacyUrl !== undefined && contact !== undefined) return [];

  const command = next("data-provider setup --privacy-url URL --contact ADDRESS");
  return [`Link your consent page to your privacy notice and contact: ${command}`];
}
