// Node's fetch ignores the proxy variables, and its own switch for them also proxies loopback.
import { subscribe } from "node:diagnostics_channel";
import { BlockList, isIP } from "node:net";
import type { Dispatcher } from "undici";
import type { Output } from "../output/output.ts";

type Environment = Readonly<Record<string, string | undefined>>;
type ConnectError = {
  readonly connectParams: { readonly protocol: string; readonly host: string };
  readonly error: Error;
};

/** A proxy can't reach this machine's own servers. */
const LOOPBACK = "localhost,127.0.0.0/8,::1,0.0.0.0";

/** The lowercase name wins, as in curl and Node. */
function readVariable(env: Environment, name: string): string | undefined {
  return env[name.toLowerCase()]?.trim() || env[name]?.trim() || undefined;
}

/** The variables that a service needs to use the same proxy. Empty if none is set. */
export function getProxyVariables(env: Environment): Readonly<Record<string, string>> {
  if (readVariable(env, "HTTPS_PROXY") === undefined && readVariable(env, "HTTP_PROXY") === undefined) return {};
  const entries = ["HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY"].map((name) => [name, readVariable(env, name)]);
  // A proxy that inspects TLS has its own certificate authority.
  const trust = ["NODE_EXTRA_CA_CERTS", "NODE_USE_SYSTEM_CA"].map((name) => [name, env[name] || undefined]);
  return Object.fromEntries([...entries, ...trust].filter(([, value]) => value !== undefined));
}

/** Returns the proxy that the environment sets for a URL, as written. Undefined means a direct connection. */
export function findProxy(env: Environment, url: URL): string | undefined {
  const exceptions = `${LOOPBACK},${readVariable(env, "NO_PROXY") ?? ""}`.toLowerCase().split(/[,\s]+/);
  if (exceptions.some((entry) => matchesException(entry, url))) return undefined;
  return (url.protocol === "https:" ? readVariable(env, "HTTPS_PROXY") : undefined) ?? readVariable(env, "HTTP_PROXY");
}

/** An entry is `*`, a domain with its subdomains, an IP address or a CIDR range, and may end in a port. */
function matchesException(entry: string, url: URL): boolean {
  if (entry === "*") return true;
  const [, name = entry, port] = isIP(entry) === 0 ? (/^(.+):(\d+)$/.exec(entry) ?? []) : [];
  if (port !== undefined && port !== (url.port || (url.protocol === "https:" ? "443" : "80"))) return false;
  const [host, pattern] = [url.hostname, name].map((text) => text.replace(/^\*?\.|\.$|[[\]]/g, "")) as [string, string];
  const family = isIP(host);
  if (family === 0) return pattern !== "" && (host === pattern || host.endsWith(`.${pattern}`));
  const maxBits = family === 4 ? 32 : 128;
  const [address = "", bits = String(maxBits)] = pattern.split("/");
  if (isIP(address) !== family || !/^\d+$/.test(bits) || Number(bits) > maxBits) return false;
  const [range, type] = [new BlockList(), family === 4 ? "ipv4" : "ipv6"] as const;
  range.addSubnet(address, Number(bits), type);
  return range.check(host, type);
}

function parseProxy(text: string): URL | undefined {
  const address = text.includes("://") ? text : `http://${text}`;
  const url = /^https?:/i.test(address) && URL.canParse(address) ? new URL(address) : undefined;
  // In `user:12#34@host`, the user would pass for the host, and the start of the password for its port.
  return url === undefined || `${url.pathname}${url.search}${url.hash}`.includes("@") ? undefined : url;
}

/** Sends this process's `fetch` requests through the proxy in `HTTPS_PROXY` or `HTTP_PROXY`, if there is one. */
export async function useProxy(env: Environment, output: Pick<Output, "warn">): Promise<void> {
  const { HTTPS_PROXY, HTTP_PROXY } = getProxyVariables(env);
  const texts = [HTTPS_PROXY, HTTP_PROXY].filter((text) => text !== undefined);
  if (texts.length === 0) return;
  const undici = await import("undici");
  const warned = new Set<string>();
  const warnOnce = (message: string): void => {
    if (!warned.has(message)) output.warn(message);
    warned.add(message);
  };
  const agents = new Map<string | undefined, Dispatcher>([[undefined, new undici.Agent()]]);
  for (const text of texts) {
    const uri = parseProxy(text)?.href;
    // Proxies usually allow tunnels only to port 443.
    if (uri !== undefined) agents.set(text, new undici.ProxyAgent({ uri, proxyTunnel: false }));
  }
  const router = new undici.Dispatcher();
  router.dispatch = (request, handler) => {
    const agent = agents.get(findProxy(env, new URL(String(request.origin))));
    if (agent !== undefined) return agent.dispatch(request, handler);
    // Going direct would bypass what the user asked for. The value isn't shown, since it may contain a password.
    const message =
      "HTTPS_PROXY or HTTP_PROXY isn't an http:// or https:// URL. Correct it, or unset it. " +
      "Percent-encode special characters in a password, such as %23 for #.";
    warnOnce(message);
    throw new TypeError(message);
  };
  undici.setGlobalDispatcher(router);
  // Callers only report that a server doesn't answer.
  subscribe("undici:client:connectError", (message) => {
    const { connectParams, error } = message as ConnectError;
    const url = new URL(`${connectParams.protocol}//${connectParams.host}`);
    const text = texts.find((each) => parseProxy(each)?.host === url.host) ?? findProxy(env, url);
    const proxy = text === undefined ? undefined : parseProxy(text);
    if (proxy === undefined) return;
    const advice = /certificate/i.test(error.message)
      ? "If it inspects TLS, name its certificate's file in NODE_EXTRA_CA_CERTS."
      : "Check HTTPS_PROXY and HTTP_PROXY, or add the host to NO_PROXY.";
    warnOnce(`A connection through the proxy ${proxy.host} failed: ${error.message}. ${advice}`);
  });
}
