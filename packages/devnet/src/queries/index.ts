export { setUpLender, startQueryActors } from "./actors.ts";
export { type QueriesSummary, type QuerySummary, runQueryScenarios } from "./run-scenarios.ts";
export { type DataProvider, type QueryServices, startQueryServices } from "./services.ts";
export { type SiteSettings, writeSiteSettings } from "./site-settings.ts";
