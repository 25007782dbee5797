import { parseSiteConfig, type SiteConfig, startWeb } from "@quorate/web/internal";
import type { JobMarket } from "./local-market.ts";

/** Serves the app for a market a second time, with an operator's settings. */
export async function startSite(
  market: JobMarket,
  settings: Partial<SiteConfig>,
  folder?: string,
): Promise<AsyncDisposable & { readonly url: string }> {
  const config = parseSiteConfig({ version: 1, networks: [market.network], ...settings });
  const { url, stop } = await startWeb({ port: 0, config, ...(folder && { folder }) });
  return { url, [Symbol.asyncDispose]: stop };
}
