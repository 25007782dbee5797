// TLS for the servers that don't come with Compose. Only the parties trust its authority, and not the system.
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import { freePorts } from "@quorate/testkit";
import { getCondaProgram } from "../../../scripts/test/conda.ts";
import type { User } from "../../../test/e2e/support/user.ts";
import { waitForPort } from "./wait-for-port.ts";

/** A public URL, and the ports behind it. */
export type Site = { readonly url: string; readonly ports: readonly number[] };

const SETTINGS = [
  "admin off",
  "default_bind 127.0.0.1",
  "local_certs",
  "skip_install_trust",
  "auto_https disable_redirects",
];

/** @param host - Browsers count the two as different sites. */
export async function planSite(host: "localhost" | "127.0.0.1", replicas = 1): Promise<Site> {
  const port = await freePorts(1 + replicas);
  return { url: `https://${host}:${port}`, ports: Array.from({ length: replicas }, (_, index) => port + 1 + index) };
}

/** @param authority - The file of certificates that the parties trust. */
export async function startCaddy(user: User, sites: readonly Site[], authority: string): Promise<void> {
  const cwd = join(user.folder, "caddy");
  const blocks = sites.map(({ url, ports }) => {
    const upstreams = ports.map((port) => `127.0.0.1:${port}`).join(" ");
    return `${url} {\nreverse_proxy ${upstreams} {\nlb_policy round_robin\n}\n}`;
  });
  mkdirSync(cwd);
  writeFileSync(join(cwd, "Caddyfile"), ["{", ...SETTINGS, "}", ...blocks].join("\n"));

  const caddy = user.open(`${shellWord(getCondaProgram("caddy"))} run`, { cwd, env: { XDG_DATA_HOME: cwd } });
  await caddy.waitFor(/certificate obtained.*certificate obtained/s);
  await Promise.all(sites.map(({ url }) => waitForPort(Number(new URL(url).port))));
  appendFileSync(authority, readFileSync(join(cwd, "caddy/pki/authorities/local/root.crt")));
}
