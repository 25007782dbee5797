// For Quorate's own packages. Any release may change these.

export { type DemoPerson, type NetworkConfig, parseSiteConfig, type SiteConfig } from "./config.ts";
export * from "./index.ts";
export { exportSite } from "./serve/export-site.ts";
export { createWebHandler, siteFolder } from "./serve/start-web.ts";
