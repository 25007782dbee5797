import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Address, Hex } from "@quorate/core/internal";
import type { ExpectedStatement, IdentityDocument } from "@quorate/proofs/internal";
import type { LocalMarket } from "../market.ts";
import { getIdentityDocument } from "./people.ts";
import { getStatement, VISITOR } from "./scenarios.ts";
import type { QueryServices } from "./services.ts";

/** What a website needs to verify answers from a local market, ready to paste. */
export type SiteSettings = {
  /** For `checkReceipt`: the trusted data providers and verifiers. */
  readonly accepts: {
    readonly chainId: number;
    readonly market: Address;
    readonly providers: readonly Address[];
    readonly verifiers: Readonly<Record<string, readonly Hex[]>>;
  };
  readonly rpc: readonly string[];
  /** The web app's URL, or undefined if it isn't served. */
  readonly app: string | undefined;
  /** For `createRelayClient`. */
  readonly relays: {
    readonly urls: readonly string[];
    readonly domain: { readonly chainId: number; readonly market: Address };
  };
  /** A statement that the payroll provider can prove. */
  readonly statement: ExpectedStatement;
  /** The identity document of the person who can enroll there. */
  readonly papers: IdentityDocument;
};

/**
 * Writes `site.json` into the local market's folder, and returns the settings and their path.
 *
 * @param app - The web app's URL, if it's served.
 */
export function writeSiteSettings(
  market: LocalMarket,
  { site, providers, players }: QueryServices,
  app: string | undefined,
): { readonly settings: SiteSettings; readonly file: string } {
  const { chainId } = site;
  const { asOf: _, ...statement } = getStatement("payroll", 0);
  const settings: SiteSettings = {
    accepts: {
      chainId,
      market: site.market,
      providers: Object.values(providers).map(({ address }) => address),
      verifiers: site.verifiers,
    },
    rpc: [market.rpc],
    app,
    relays: { urls: market.relays.map(({ url }) => url), domain: { chainId, market: market.deployment.market } },
    statement: statement as ExpectedStatement,
    papers: getIdentityDocument(players[VISITOR] as NonNullable<(typeof players)[string]>),
  };
  const file = join(market.folder, "site.json");
  writeFileSync(file, `${JSON.stringify(settings, null, 2)}\n`, { mode: 0o600 });
  return { settings, file };
}
