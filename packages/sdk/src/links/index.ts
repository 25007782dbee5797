// Announcement links, for the command line and the web app. Any release may change these.
export { deployResultRegistry, isPaidResult, RESULT_REGISTRY } from "./result-registry.ts";
