// For Quorate's own packages. Any release may change these.

export { deployResultRegistry, isPaidResult, RESULT_REGISTRY } from "../chain/result-registry.ts";
export { checkLinkResult } from "../verify/check-link.ts";
export { listAnnouncedSettings, listTableRules } from "../verify/compare/announced-rules.ts";
export { isDraw, type LinkAnnouncement } from "../verify/parse/announcement.ts";
export { formatLink, formatLinkPart, isLink, type Link, parseLink } from "../verify/parse/link.ts";
export { encodeLinkFile, isLinkFile, parseLinkFile } from "../verify/parse/link-file.ts";
export { isRewardAnnouncement } from "../verify/parse/reward-announcement.ts";
export {
  fetchLinkContent,
  getKeptUntil,
  type LinkBlocks,
  type LinkClient,
  type LinkResult,
  type LinkSource,
  type OpenedLink,
  openLink,
} from "../verify/read/read-link.ts";
export { linkWording } from "../verify/verdict/link-wording.ts";
export { announce, requireServed, uploadLink } from "./announce.ts";
export { hasContactDetails, isDataPublic, planResult, type ResultPlan } from "./plan-result.ts";
export { type LinkedRewards, planRewardClaim, type RewardClaimPlan } from "./plan-reward-claim.ts";
export { keepLink, publishResult } from "./publish-result.ts";
export { findReward, type LinkedList, type OpenedRewardLink, openRewardLink } from "./reward-link.ts";
export { claimReward } from "./rewards/claim-reward.ts";
export { isProposalDue } from "./rewards/read-distributor.ts";
export { type RewardToken, readRewardToken } from "./rewards/reward-token.ts";
