import { FatalError } from "@quorate/core";
import type { Context } from "../framework/context.ts";
import { buildNetworkFile, buildWebConfig, loadWeb, requireUrls } from "./file.ts";
import type { WebOptions } from "./options.ts";

export type ExportOptions = WebOptions & { readonly web?: boolean; readonly site?: string };

/** `network export`: prints the network file or the web app's configuration, or writes the whole app. */
export async function exportNetwork(context: Context, options: ExportOptions): Promise<void> {
  const { publicRpc, site } = options;
  const isWeb = options.web === true || site !== undefined;
  requireUrls(publicRpc, "--public-rpc");
  if (!isWeb && (options.walletconnectProject ?? options.frameAncestor ?? options.paymaster) !== undefined) {
    throw new FatalError(
      "USAGE_COMMAND_LINE",
      "--walletconnect-project, --frame-ancestor and --paymaster are settings of the web app. Add --web.",
    );
  }

  const file = isWeb ? await buildWebConfig(context, options) : buildNetworkFile(context.network().network, publicRpc);
  if (site === undefined) return context.output.result(file, JSON.stringify(file, null, 2).split("\n"));

  const { exportSite, parseSiteConfig } = await loadWeb();
  await exportSite(site, parseSiteConfig(file));
  context.output.result({ folder: site }, [`Wrote the web app to ${site}. Any static host with HTTPS can serve it.`]);
}
