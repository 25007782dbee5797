import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import type { LocalMarket } from "../market.ts";
import type { QueryServices } from "../queries/services.ts";
import type { SiteSettings } from "../queries/site-settings.ts";
import type { DemoNarrator } from "./brief-narrator.ts";
import { buildNetworkCommand } from "./network-command.ts";

/** What runs beside the job market, if its packages are installed. */
export type Extras = {
  readonly services: QueryServices | undefined;
  readonly site: { readonly settings: SiteSettings; readonly file: string } | undefined;
  /** The web app's URL. */
  readonly app: string | undefined;
};

/** A checkout has the CLI in node_modules. Elsewhere, `npx` might download an unrelated package with that name. */
const command = existsSync(new URL("./package.json", import.meta.url)) ? "quorate" : "npx --no-install quorate";

/** Prints how to use the running market. The web app's address comes last, where it's easiest to find. */
export function printBanner(market: LocalMarket, { services, site, app }: Extras, narrator: DemoNarrator): void {
  const { deployment, folder, requester } = market;
  narrator.say("");
  narrator.step("the market stays up. Press Ctrl-C to stop everything");

  narrator.item("chain", `${market.rpc} (chain ID ${deployment.chainId})`);
  narrator.detail("job market", deployment.market);
  for (const [symbol, token] of Object.entries(deployment.tokens)) narrator.detail(symbol, token);
  for (const { url } of market.relays) narrator.detail("relay", url);
  for (const { name, provider } of market.providers) narrator.detail("provider", `${provider} (${name})`);
  if (services !== undefined) printQueryServices(services, narrator);
  if (site !== undefined) {
    narrator.detail("accepts", JSON.stringify(site.settings.accepts));
    narrator.detail("your site", `${site.file} has these settings and a statement, for a site that checks proofs`);
  }
  narrator.detail("network", `${command} ${buildNetworkCommand(market, services?.site.market, app)}`);

  const home = `--home ${shellWord(requester.home)} --passphrase-file ${shellWord(join(requester.home, "passphrase"))}`;
  narrator.item("logs", join(folder, "logs"));
  narrator.item("try next", `${command} ${home} account show`);
  const networkFile = shellWord(join(folder, "network.json"));
  narrator.item("own key", `${command} network add local --file ${networkFile} --confirmations 1`);
  if (app !== undefined) narrator.item("web app", app);
}

function printQueryServices({ site, providers, deployment, visitors }: QueryServices, narrator: DemoNarrator): void {
  narrator.detail("queries", `${site.market} (the query market)`);
  for (const { name, url, address } of Object.values(providers)) {
    narrator.detail("", `data provider ${name}: ${url}, ${address}`);
  }

  const verifiers = Object.entries(deployment.verifiers).map(
    ([circuit, address]) => `--verifier ${circuit}=${address}`,
  );
  narrator.detail("verifiers", `for quorate data-provider setup: ${verifiers.join(" ")}`);

  for (const { name, code, file } of visitors) {
    narrator.detail("enrollment", `${code} for ${name}, whose ID details are in ${file}`);
  }
  narrator.detail("test people", "above, below, expired and declines, for quorate query check --test-person");
}
