// The text of a Compose file and its Caddyfile.
import { isLoopbackUrl } from "@quorate/core/internal";

export type Mount = { readonly source: string; readonly target: string; readonly isReadOnly?: boolean };

/** A container that runs one `quorate` command. */
export type Service = {
  readonly name: string;
  readonly command: readonly string[];
  readonly mounts: readonly Mount[];
  readonly readyUrl: string;
  /** The public URL, and the address behind it. */
  readonly route?: { readonly url: string; readonly upstream: string } | undefined;
};

export type Build = { readonly context: string; readonly node: string; readonly user: string };

export const HEADER =
  "# Written by quorate compose, which replaces this file. Put your changes in compose.override.yaml.";

/** Agents reach a node on this machine, and the proxy sees each client's address. */
const COMMON = ["network_mode: host", "restart: unless-stopped", "logging: { driver: local }"];

export function renderCompose(services: readonly Service[], build: Build): string {
  const hasProxy = listRoutes(services).length > 0;
  const blocks = [...services.flatMap((service) => renderService(service, build)), ...(hasProxy ? PROXY : [])];
  const volumes = hasProxy ? ["volumes:", "  certificates: {}"] : [];
  return `${[HEADER, "services:", ...indent(blocks), ...volumes].join("\n")}\n`;
}

function renderService(
  { name, command, mounts, readyUrl }: Service,
  { context, node, user }: Build,
): readonly string[] {
  const probe = ["CMD", "node", "-e", `fetch('${readyUrl}').then(({ ok }) => process.exit(ok ? 0 : 1))`];
  const volumes = mounts.map(
    ({ source, target, isReadOnly = false }) =>
      `  - { type: bind, source: ${quote(source)}, target: ${quote(target)}, read_only: ${isReadOnly} }`,
  );
  return [
    `${name}:`,
    ...indent([
      "build:",
      `  context: ${quote(context)}`,
      "  dockerfile: packaging/npm.Dockerfile",
      `  args: { NODE_VERSION: ${quote(node)} }`,
      `command: [${command.map(quote).join(", ")}]`,
      `user: ${quote(user)}`,
      ...COMMON,
      "init: true",
      "cap_drop: [ALL]",
      'security_opt: ["no-new-privileges:true"]',
      "stop_grace_period: 60s",
      "volumes:",
      ...volumes,
      "healthcheck:",
      `  test: [${probe.map(quote).join(", ")}]`,
      "  start_period: 2m",
    ]),
  ];
}

const PROXY: readonly string[] = [
  "proxy:",
  ...indent([
    "image: caddy:2",
    "command: [caddy, run, --config, /config/Caddyfile]",
    ...COMMON,
    'volumes: ["./Caddyfile:/config/Caddyfile:ro", "certificates:/data"]',
  ]),
];

/** Returns undefined if no service has an HTTPS URL. */
export function renderCaddyfile(services: readonly Service[]): string | undefined {
  const routes = listRoutes(services);
  if (routes.length === 0) return undefined;

  // The admin API would let any program on this machine reconfigure the proxy.
  const settings = ["admin off", "persist_config off"];
  // A rehearsal gets its certificate from Caddy's own authority.
  const rehearsal = ["default_bind 127.0.0.1", "auto_https disable_redirects", "skip_install_trust"];
  if (routes.every(({ url }) => isLoopbackUrl(url))) settings.push(...rehearsal);

  const block = (title: string, lines: readonly string[]): string => `${title}{\n\t${lines.join("\n\t")}\n}\n`;
  const sites = routes.map(({ url, upstream }) =>
    block(`${url} `, ["respond /metrics* 404", `reverse_proxy ${upstream}`]),
  );
  return [block("", settings), ...sites].join("\n");
}

function listRoutes(services: readonly Service[]): readonly NonNullable<Service["route"]>[] {
  return services.flatMap(({ route }) => (route?.url.startsWith("https:") ? [route] : []));
}

/** Compose reads `$` as the start of a variable. */
function quote(text: string): string {
  return JSON.stringify(text).replaceAll("$", () => "$$");
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
