// For the command line and the web app. Any release may change these.
export {
  type ConnectionSettings,
  type ConnectionSigner,
  connectRelays,
  createConnection,
  type MarketConnection,
  withSigner,
} from "./connection/connection.ts";
export { type JobSettings, openJobClient } from "./connection/job-client.ts";
export { createNetworkClient, toViemChain } from "./connection/public-client.ts";
export { readHistory } from "./connection/read-history.ts";
export { isSmartAccount } from "./internal/is-smart-account.ts";
export { EMPTY_RESULT, requireOutput } from "./jobs/local-run.ts";
export { findTermsProblem, termsNotTaken } from "./jobs/takers.ts";
export { keepNewestOffers } from "./requester/newest-offers.ts";
