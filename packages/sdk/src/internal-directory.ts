// For Quorate's own packages. Any release may change these.

export { CREATE2_PROXY, deploySingleton } from "./chain/sending/deploy-singleton.ts";
export { sendCall } from "./chain/sending/send-call.ts";
export { readMarketFile } from "./client/joined-market.ts";
export { openDirectoryStore } from "./client/store/directory-store.ts";
export { getListedSettings, isSameMarket, toAmendment } from "./market/directory/amendments.ts";
export { followKeys, hasNewKeys, NEW_KEYS } from "./market/directory/apply-news.ts";
export { matchesBuild } from "./market/directory/build.ts";
export {
  getDocumentId,
  getRosterId,
  MARKET_DIRECTORY,
  readJsonDocument,
  readRoster,
  type VotedRoster,
} from "./market/directory/contract.ts";
export { isAuthentic, isCreator, signDeployment } from "./market/directory/deployment.ts";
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
} from "./market/directory/directory.ts";
export { DIRECTORY_PATH, fetchDirectory, REFRESH_TIMEOUT_MS } from "./market/directory/fetch-directory.ts";
export { addDeploymentBlock } from "./market/directory/find-deployment.ts";
export { followMarket, type Market } from "./market/directory/follow-market.ts";
export { testTokenBuild } from "./market/directory/generated/builds.ts";
export { jobOrdersV1Build } from "./market/directory/job-orders-v1.ts";
export { fetchDeployments, findReplacement, type Served } from "./market/directory/launcher-signed.ts";
export { formatLink, getFingerprint, parseLink, parseOrigin } from "./market/directory/link.ts";
export { cleanFounders, type Listing, pickLater } from "./market/directory/listing.ts";
export {
  decodeVote,
  directoryCalls,
  type Proposal,
  readIsHandedOver,
  readProposals,
  readProposedNetwork,
  readServer,
  readVotes,
} from "./market/directory/proposals.ts";
export { readListing } from "./market/directory/read-listing.ts";
export { createDirectoryReader } from "./market/directory/reader.ts";
export { resolveLink } from "./market/directory/resolve-link.ts";
export { SERVER_POLL_MS, updateListing } from "./market/directory/update-listing.ts";
export {
  describeUnconfirmed,
  type Finding,
  MARKET_WINDOWS,
  verifyContracts,
} from "./market/directory/verify-contracts.ts";
