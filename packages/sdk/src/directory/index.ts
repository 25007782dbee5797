// For the command line. Any release may change these.

export { openDirectoryStore } from "../connect/directory-store.ts";
export { readMarketFile } from "../connect/joined-market.ts";
export { testTokenBuild } from "../generated/builds.ts";
export { jobOrdersV1Build } from "../legacy/job-orders-v1.ts";
export { matchesBuild } from "./build.ts";
export {
  fetchDeployments,
  findReplacement,
  isAuthentic,
  isCreator,
  resolveLink,
  type Served,
  signDeployment,
} from "./deployment.ts";
export {
  type Deployment,
  type Directory,
  directorySchema,
  type Entry,
  findEntry,
  followServers,
  isMemberName,
  listMembers,
  listStrangers,
  listUrls,
  MAX_MEMBERS,
  mergeStatements,
  type Role,
  type Roster,
  type Statements,
  selectNews,
  signStatement,
  updateSchema,
} from "./directory.ts";
export { DIRECTORY_PATH, fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
export { followMarket, type Market } from "./follow-market.ts";
export { formatLink, getFingerprint, parseLink, parseOrigin } from "./link.ts";
export { describeUnconfirmed, type Finding, MARKET_WINDOWS, verifyContracts } from "./verify-contracts.ts";
