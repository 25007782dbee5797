export {
  type DemoPerson,
  isLocalChain,
  type NetworkConfig,
  parseNetwork,
  parseSiteConfig,
  type SiteConfig,
  type TokenConfig,
  type WalletConnectConfig,
} from "./config.ts";
export { exportSite } from "./serve/export-site.ts";
export { createWebHandler, type RunningWeb, siteFolder, startWeb, type WebOptions } from "./serve/start-web.ts";
