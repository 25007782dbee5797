// For Quorate's own packages. Any release may change these.

export { claimReward } from "../rewards/claim-reward.ts";
export { isProposalDue } from "../rewards/read-distributor.ts";
export { type RewardToken, readRewardToken } from "../rewards/reward-token.ts";
export { announce, requireServed, uploadLink } from "./announce.ts";
export { listAnnouncedSettings, listTableRules } from "./announced-rules.ts";
export { isDraw, type LinkAnnouncement } from "./announcement.ts";
export { checkLinkResult } from "./check-link.ts";
export { formatLink, formatLinkPart, isLink, type Link, parseLink } from "./link.ts";
export { encodeLinkFile, isLinkFile, parseLinkFile } from "./link-file.ts";
export { hasContactDetails, isDataPublic, planResult, type ResultPlan } from "./plan-result.ts";
export { type LinkedRewards, planRewardClaim, type RewardClaimPlan } from "./plan-reward-claim.ts";
export { keepLink, publishResult } from "./publish-result.ts";
export {
  fetchLinkContent,
  getKeptUntil,
  type LinkBlocks,
  type LinkClient,
  type LinkResult,
  type LinkSource,
  type OpenedLink,
  openLink,
} from "./read-link.ts";
export { deployResultRegistry, isPaidResult, RESULT_REGISTRY } from "./result-registry.ts";
export { isRewardAnnouncement } from "./reward-announcement.ts";
export { findReward, type LinkedList, type OpenedRewardLink, openRewardLink } from "./reward-link.ts";
export { linkWording } from "./wording.ts";
