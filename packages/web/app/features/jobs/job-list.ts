import { type Address, isAddress } from "viem";
import { getOutcome } from "../../market/figures.ts";
import type { MarketJob } from "../../market/index.ts";

/** The statuses that the job list can filter by. */
export const statusFilters = ["all", "open", "accepted", "inconclusive"] as const;

/** Value of {@link statusFilters}. */
export type StatusFilter = (typeof statusFilters)[number];

/** What the list of jobs shows. */
export type JobFilter = {
  readonly status: StatusFilter;
  /** Only those that the connected account asked for, also in a batch. */
  readonly isMine: boolean;
  readonly provider: Address | undefined;
  readonly token: Address | undefined;
  /** Part of an id. */
  readonly text: string;
  /** From 1. */
  readonly page: number;
};

/** Jobs on one page of the list. */
export const PAGE_SIZE = 25;

/** Parses the filter from the URL's query, and ignores invalid values. */
export function readFilter(query: URLSearchParams): JobFilter {
  const status = statusFilters.find((name) => name === query.get("status")) ?? "all";
  const page = Number(query.get("page") ?? "1");
  return {
    status,
    isMine: query.get("mine") === "yes",
    provider: addressIn(query, "provider"),
    token: addressIn(query, "token"),
    text: query.get("id") ?? "",
    page: Number.isSafeInteger(page) && page > 0 ? page : 1,
  };
}

/** Writes a filter as a URL query, without its default values. */
export function writeFilter({ status, isMine, provider, token, text, page }: JobFilter): URLSearchParams {
  const query = new URLSearchParams();
  if (status !== "all") query.set("status", status);
  if (isMine) query.set("mine", "yes");
  if (provider !== undefined) query.set("provider", provider);
  if (token !== undefined) query.set("token", token);
  if (text !== "") query.set("id", text);
  if (page > 1) query.set("page", String(page));
  return query;
}

function addressIn(query: URLSearchParams, name: string): Address | undefined {
  const value = query.get(name);
  return value !== null && isAddress(value, { strict: false }) ? value : undefined;
}

/**
 * Jobs that a filter lets through, newest first.
 *
 * @param jobs - Oldest first.
 * @param accounts - The user's own, in lowercase.
 */
export function filterJobs(
  jobs: Iterable<MarketJob>,
  filter: JobFilter,
  accounts: readonly string[],
): readonly MarketJob[] {
  const provider = filter.provider?.toLowerCase();
  const token = filter.token?.toLowerCase();
  const text = filter.text.trim().toLowerCase();
  return [...jobs]
    .filter(({ facts }) => {
      const { request, terms, jobId } = facts;
      if (filter.isMine && !accounts.includes(request.requester.toLowerCase())) return false;
      if (token !== undefined && terms.token.toLowerCase() !== token) return false;
      if (provider !== undefined && !terms.places.some((place) => place.provider.toLowerCase() === provider))
        return false;
      if (text !== "" && !jobId.toLowerCase().includes(text)) return false;
      return filter.status === "all" || getOutcome(facts) === filter.status;
    })
    .reverse();
}
