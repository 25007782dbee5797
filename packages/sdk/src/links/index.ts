// For Quorate's own packages. Any release may change these.
// Pages import all of this on demand, so it leaves out `runLink`, which would add the job engine to each.

export { getNameKey } from "../chain/draws/draw-name.ts";
export { deployResultRegistry, isPaidResult, RESULT_REGISTRY } from "../chain/result-registry.ts";
export type { JobTag } from "../jobs/steps/request/request-job.ts";
export { checkLink } from "../verify/check-link.ts";
export { isDraw, type LinkAnnouncement } from "../verify/parse/announcement.ts";
export { formatLink, formatLinkPart, isLink, type Link, parseLink } from "../verify/parse/link.ts";
export type { LinkBlocks, LinkSource } from "../verify/parse/link-blocks.ts";
export { encodeLinkFile, isLinkFile, parseLinkFile } from "../verify/parse/link-file.ts";
export { isRewardAnnouncement } from "../verify/parse/reward-announcement.ts";
export {
  fetchLinkContent,
  getKeptUntil,
  type LinkClient,
  type LinkResult,
  type OpenedLink,
  openLink,
} from "../verify/read/read-link.ts";
export { announce, uploadLink } from "./announce.ts";
export { type AnnouncedLink, announceLink, hasPrivateFilters } from "./announce-link.ts";
export { listAnnouncedSettings, listTableRules } from "./describe-rules.ts";
export { hasNamesake, type LinkNotes } from "./link-notes.ts";
export {
  findResult,
  getLinkDraw,
  getRecountWarning,
  planLinkJob,
  publishLinkJob,
  replanLinkJob,
} from "./link-steps.ts";
export { organizerWording } from "./organizer-wording.ts";
export type { PaidJobs } from "./paid-jobs.ts";
export { hasContactDetails, type PlannedJob, type ResultPlan } from "./plan-result.ts";
export { type LinkedRewards, planRewardClaim, type RewardClaimPlan } from "./plan-reward-claim.ts";
export { publishResult } from "./publish-result.ts";
export { findReward, type LinkedList, type OpenedRewardLink, openRewardLink } from "./reward-link.ts";
export { claimReward } from "./rewards/claim-reward.ts";
export { isProposalDue } from "./rewards/read-distributor.ts";
export { type RewardToken, readRewardToken } from "./rewards/reward-token.ts";
export type { LinkPlan, RunLinkOptions, RunLinkOutput } from "./types.ts";

/** Only an organizer needs it, and it brings a job's steps along. */
export const loadPaidJobs = (): Promise<typeof import("./paid-jobs.ts")> => import("./paid-jobs.ts");
