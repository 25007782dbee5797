import type { Address } from "@quorate/core/internal";
import type { Policy } from "../config/policy.ts";

/** What decides which requesters a provider knows. */
export type RequesterLists = {
  readonly policy: Policy;
  /** The accounts that the market's founders admitted. */
  readonly members?: readonly Address[] | undefined;
};

/** Whether a requester is an admitted member, on the allow list, or a known provider. */
export function isKnownRequester({ policy, members = [] }: RequesterLists, requester: string): boolean {
  const account = requester.toLowerCase();
  const lists = [members, policy.requesters.allow, ...policy.panel.known.map(({ providers }) => providers)];
  return lists.some((list) => list.some((listed) => listed.toLowerCase() === account));
}

/** Whether a requester is limited to the strangers' share. A provider without known customers keeps nothing back. */
export function isStranger(lists: RequesterLists, requester: string): boolean {
  const { policy, members = [] } = lists;
  return members.length + policy.requesters.allow.length > 0 && !isKnownRequester(lists, requester);
}
