import type { OpenedLink, ResultPlan } from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import { useSession } from "../../../connection/index.ts";
import type { Parts, RequestDraft } from "../draft.ts";
import type { Obstacle } from "../form-steps.ts";
import { requireAsShown } from "../payment/link-payment.ts";

/** A form's link, and what paying would add to it. */
export type LinkPlan = {
  readonly opened: OpenedLink | undefined;
  /** Undefined until the form is complete, and while it doesn't follow the link. */
  readonly plan: ResultPlan | undefined;
  readonly error: unknown;
  readonly obstacle: Obstacle | undefined;
  readonly retry: () => void;
  /** Reads the link again, just before a list is locked or a job is paid. Throws unless the screen was still right. */
  readonly confirm: () => Promise<ResultPlan>;
};

type Job = {
  readonly parts: Parts | undefined;
  readonly key: string | undefined;
  readonly output: Uint8Array | undefined;
};

const loadLinks = () => import("@quorate/sdk/internal/links");

/** Undefined for a form without a link. */
export function useLinkPlan(link: RequestDraft["link"], { parts, key, output }: Job): LinkPlan | undefined {
  const { jobs: client, relays, account, networkKey } = useSession();

  const opening = useQuery({
    queryKey: ["link of the form", networkKey, link?.hash],
    enabled: link !== undefined,
    gcTime: 0,
    structuralSharing: false,
    async queryFn({ signal }) {
      const { openLink, parseLinkFile } = await loadLinks();
      return await openLink({ client, relays }, parseLinkFile(link?.file ?? ""), { signal });
    },
  });
  const opened = opening.data;

  const makePlan = async (current: OpenedLink, pkg: Parts): Promise<ResultPlan> => {
    const { planResult } = await loadLinks();
    const requester = account?.address ?? current.announcement.requester;
    return await planResult(current, { requester, pkg, output, showsData: link?.showsData });
  };
  const planning = useQuery({
    queryKey: ["plan", link?.hash, opening.dataUpdatedAt, account?.address, key, output?.length, link?.showsData],
    enabled: opened !== undefined && parts !== undefined && key !== undefined,
    retry: false,
    gcTime: 0,
    networkMode: "always",
    structuralSharing: false,
    queryFn: () => makePlan(opened as OpenedLink, parts as Parts),
  });
  if (link === undefined) return undefined;

  const plan = planning.data;
  const error = opening.error ?? planning.error ?? undefined;

  const getObstacle = (): Obstacle | undefined => {
    if (error !== undefined) return { label: "See what's wrong with the link", step: "link" };
    if (plan?.published !== undefined) return { label: "The link already has this result", step: "link" };
    return plan === undefined ? { label: "Comparing it with your link" } : undefined;
  };

  const confirm = async (): Promise<ResultPlan> => {
    const { data } = await opening.refetch({ throwOnError: true });
    const current = requireAsShown(data && parts && (await makePlan(data, parts)), plan);

    const { requireServed } = await loadLinks();
    await requireServed(relays, data as OpenedLink);
    return current;
  };

  return { opened, plan, error, obstacle: getObstacle(), retry: () => void opening.refetch(), confirm };
}
