// For the command line. Any release may change these.

export { openDirectoryStore } from "../connect/directory-store.ts";
export { readMarketFile } from "../connect/joined-market.ts";
export { CREATE2_PROXY, deploySingleton } from "../internal/sending/deploy-singleton.ts";
export { sendCall } from "../internal/sending/send-call.ts";
export { jobOrdersV1Build } from "../legacy/job-orders-v1.ts";
export { fetchDeployments, findReplacement, type Served } from "../legacy/signed-directory.ts";
export { getListedSettings, isSameMarket, toAmendment } from "./amendments.ts";
export { followKeys, hasNewKeys, NEW_KEYS } from "./apply-news.ts";
export { matchesBuild } from "./build.ts";
export {
  getDocumentId,
  getRosterId,
  MARKET_DIRECTORY,
  readJsonDocument,
  readRoster,
  type VotedRoster,
} from "./contract.ts";
export {
  isAuthentic,
  isCreator,
  signDeployment,
} from "./deployment.ts";
export {
  type Deployment,
  type Directory,
  directorySchema,
  type Entry,
  findEntry,
  followServers,
  getNetworkFile,
  getRoster,
  isMemberName,
  listAdmitted,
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
export { addDeploymentBlock } from "./find-deployment.ts";
export { followMarket, type Market } from "./follow-market.ts";
export { testTokenBuild } from "./generated/builds.ts";
export { formatLink, getFingerprint, parseLink, parseOrigin } from "./link.ts";
export { cleanFounders, type Listing, pickLater } from "./listing.ts";
export {
  decodeVote,
  directoryCalls,
  type Proposal,
  readIsHandedOver,
  readProposals,
  readProposedNetwork,
  readServer,
  readVotes,
} from "./proposals.ts";
export { readListing } from "./read-listing.ts";
export { createDirectoryReader } from "./reader.ts";
export { resolveLink } from "./resolve-link.ts";
export { SERVER_POLL_MS, updateListing } from "./update-listing.ts";
export { describeUnconfirmed, type Finding, MARKET_WINDOWS, verifyContracts } from "./verify-contracts.ts";
