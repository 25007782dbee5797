export { startQueryActors } from "./query-players.ts";
export { type DataProvider, type QueryServices, startQueryServices } from "./query-side.ts";
export { type QueriesSummary, type QuerySummary, runQueryScenarios } from "./run-query-stories.ts";
export { type SiteSettings, writeSiteSettings } from "./site-settings.ts";
