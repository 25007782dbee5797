// For Quorate's own packages. Any release may change these.

export { openDirectoryStore } from "./connect/directory-store.ts";
export { readMarketFile } from "./connect/joined-market.ts";
export { getListedSettings, isSameMarket, toAmendment } from "./directory/amendments.ts";
export { followKeys, hasNewKeys, NEW_KEYS } from "./directory/apply-news.ts";
export { matchesBuild } from "./directory/build.ts";
export {
  getDocumentId,
  getRosterId,
  MARKET_DIRECTORY,
  readJsonDocument,
  readRoster,
  type VotedRoster,
} from "./directory/contract.ts";
export { isAuthentic, isCreator, signDeployment } from "./directory/deployment.ts";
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
} from "./directory/directory.ts";
export { DIRECTORY_PATH, fetchDirectory, REFRESH_TIMEOUT_MS } from "./directory/fetch-directory.ts";
export { addDeploymentBlock } from "./directory/find-deployment.ts";
export { followMarket, type Market } from "./directory/follow-market.ts";
export { testTokenBuild } from "./directory/generated/builds.ts";
export { jobOrdersV1Build } from "./directory/job-orders-v1.ts";
export { fetchDeployments, findReplacement, type Served } from "./directory/launcher-signed.ts";
export { formatLink, getFingerprint, parseLink, parseOrigin } from "./directory/link.ts";
export { cleanFounders, type Listing, pickLater } from "./directory/listing.ts";
export {
  decodeVote,
  directoryCalls,
  type Proposal,
  readIsHandedOver,
  readProposals,
  readProposedNetwork,
  readServer,
  readVotes,
} from "./directory/proposals.ts";
export { readListing } from "./directory/read-listing.ts";
export { createDirectoryReader } from "./directory/reader.ts";
export { resolveLink } from "./directory/resolve-link.ts";
export { SERVER_POLL_MS, updateListing } from "./directory/update-listing.ts";
export { describeUnconfirmed, type Finding, MARKET_WINDOWS, verifyContracts } from "./directory/verify-contracts.ts";
export { CREATE2_PROXY, deploySingleton } from "./internal/sending/deploy-singleton.ts";
export { sendCall } from "./internal/sending/send-call.ts";
