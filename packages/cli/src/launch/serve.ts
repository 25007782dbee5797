import { isLoopbackUrl } from "@quorate/core/internal";
import { formatLink, listAdmitted, listUrls, parseOrigin } from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { runRelay } from "../commands/relay.ts";
import { readDirectory, readMembership, updateMembership } from "../directory/store.ts";
import { syncDirectory, updateEntry } from "../directory/sync.ts";
import { announceServer } from "../directory/transact.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parsePort } from "../input/ports.ts";
import { buildWebConfig, requireUrls } from "../network/file.ts";
import type { WebOptions } from "../network/options.ts";
import { ask } from "../server/guided-setup.ts";
import { countProxies } from "../server/proxies.ts";
import { readRelaySettings, relaySettingsFile } from "../server/relay-settings.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { choosePublicRpc } from "./public-rpc.ts";

export type ServeOptions = WebOptions & {
  readonly url?: string;
  readonly host?: string;
  readonly safeFile?: string;
  readonly port?: string | undefined;
};

const DEFAULT_PORT = 7_400;
export const DEFAULT_SERVER = "http://127.0.0.1:7400";

/** `quorate serve`: runs a relay with the web app, the network file and the proving keys. */
export async function serve(context: Context, options: ServeOptions): Promise<void> {
  const { output } = context;
  const { deployment } = readDirectory(context);
  const saved = readMembership(context).server;
  const url = parseOrigin(options.url ?? saved ?? (await ask(context, "Public URL of your server", "--url")), "--url");

  const isSetup = saved === undefined || Object.keys(options).length > 0;
  if (isSetup) {
    await syncDirectory(context);
    await setUpServer(reloadContext(context), { ...options, url });
  }

  const link = formatLink(url, deployment);
  await runRelay(reloadContext(context), {}, async (listening) => {
    const safeFile = isSetup ? await announceServer(reloadContext(context), url) : undefined;
    output.result({ url, link, listening, safeFile }, [
      `Serving the relay and the web app at ${listening}. Press Ctrl-C to stop.`,
      ...(url.startsWith("https:") ? [`Your TLS proxy has to pass ${url} on to it.`] : []),
      `Members join with: quorate join ${link}`,
      safeFile === undefined
        ? describeUse(context, url)
        : `Those who have joined use it once you're admitted, and your Safe has executed ${safeFile}.`,
    ]);
  });
}

/** Saves a server's settings, and signs its URL into the member's entry. */
export async function setUpServer(context: Context, options: ServeOptions & { readonly url: string }): Promise<void> {
  const { url, host, port, safeFile: _, ...given } = options;
  const saved = readMembership(context);
  requireUrls(given.publicRpc, "--public-rpc");
  const publicRpc = choosePublicRpc(context.network().network, given.publicRpc ?? saved.web?.publicRpc);
  const web = { ...saved.web, ...given, publicRpc };
  await buildWebConfig(context, web);

  const known = readRelaySettings(context.home, undefined);
  const listener =
    saved.server === url ? {} : getListener(url, saved.server === undefined ? known : { port: known.port });
  const chosen = omitUndefined({
    host,
    port: port === undefined ? undefined : parsePort(context.output, port, "--port"),
  });

  // A Safe can't sign an entry. In a listed market, only the URL on the chain counts anyway.
  const needsEntry = !isSafe(context.home, context.address()) || readDirectory(context).listing === undefined;
  if (needsEntry) await updateEntry(context, { server: url });
  else updateMembership(context, { account: context.address() });

  safeWriteFile(relaySettingsFile(context.home), `${JSON.stringify({ ...known, ...listener, ...chosen }, null, 2)}\n`);
  updateMembership(context, { server: url, web });
}

/** Without a proxy in front, the URL is the server's own address. */
function getListener(url: string, known: Readonly<Record<string, unknown>>): object {
  const { hostname, port } = new URL(url);
  const proxies = countProxies(url);
  if (proxies > 0)
    return {
      host: known.host ?? "127.0.0.1",
      port: known.port ?? DEFAULT_PORT,
      trustProxy: known.trustProxy || proxies,
    };

  const host = isLoopbackUrl(url) ? hostname.replace(/[[\]]/g, "") : "0.0.0.0";
  return { host, port: Number(port || 80), trustProxy: 0 };
}

function describeUse(context: Context, url: string): string {
  const directory = readDirectory(context);
  if (listUrls(directory, "server", [url]).includes(url)) return "Those who have joined start using it by themselves.";

  const { account } = readMembership(context);
  return listAdmitted(directory).some((member) => account && isAddressEqual(member, account))
    ? `The chain doesn't show it yet. Members find it once this has listed it: ${context.next(`serve --url ${url}`)}`
    : "Those who have joined use it once you're admitted, or once they join again with this link.";
}
