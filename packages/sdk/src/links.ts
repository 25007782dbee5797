// Announcing and running a link, for a client that you assemble yourself.

export {
  type AnnouncedLink,
  type AnnounceLinkParameters,
  announceLink,
  type LinkRules,
} from "./links/announce-link.ts";
export { type RunLinkParameters, runLink } from "./links/run-link.ts";
export type { LinkPlan, RunLinkOptions, RunLinkOutput } from "./links/types.ts";
