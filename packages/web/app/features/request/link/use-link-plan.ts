import type { JobTag, OpenedLink, PaidJobs, PlannedJob, ResultPlan } from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import { useJobClient, useSecret, useSession } from "../../../connection/index.ts";
import type { DraftLink, Parts, RequestDraft } from "../draft.ts";
import type { Obstacle } from "../form-steps.ts";
import { requireAsShown } from "../payment/link-payment.ts";

/** A form's link, and what paying would add to it. */
export type LinkPlan = {
  readonly opened: OpenedLink | undefined;
  /** Undefined until the form is complete, and while it doesn't follow the link. */
  readonly plan: ResultPlan | undefined;
  /** The job that the account has already paid for with this data. */
  readonly paidJob: PaidJobs["same"];
  /** For a job that may go to a provider that didn't found the market. It comes with the plan. */
  readonly providerWarning: string | undefined;
  readonly error: unknown;
  readonly obstacle: Obstacle | undefined;
  readonly retry: () => void;
  /** Reads the link again, just before a list is locked or a job is paid. Throws unless the screen was still right. */
  readonly confirm: () => Promise<ConfirmedPlan>;
};

type ConfirmedPlan = Pick<DraftLink, "showsData" | "knownResults"> & { readonly tag: JobTag };

type Job = {
  readonly parts: Parts | undefined;
  readonly key: string | undefined;
  readonly output: Uint8Array | undefined;
};

async function loadLinks() {
  const links = await import("@quorate/sdk/internal/links");
  return { ...links, ...(await links.loadPaidJobs()) };
}

/** Undefined for a form without a link. */
export function useLinkPlan(link: RequestDraft["link"], { parts, key, output }: Job): LinkPlan | undefined {
  const { jobs: client, relays, account, networkKey } = useSession();
  const jobClient = useJobClient();
  const isUnlocked = useSecret() !== undefined;

  const opening = useQuery({
    queryKey: ["link of the form", networkKey, link?.hash],
    enabled: link !== undefined,
    gcTime: 0,
    structuralSharing: false,
    async queryFn({ signal }) {
      const { openLink, parseLinkFile, searchLinkJobs } = await loadLinks();
      const opened = await openLink({ client, relays }, parseLinkFile(link?.file ?? ""), { signal });
      return { opened, search: await searchLinkJobs(jobClient, opened, signal) };
    },
  });
  const { opened, search } = opening.data ?? {};

  const toJob = ({ announcement }: OpenedLink, pkg: Parts): PlannedJob => {
    return { requester: account?.address ?? announcement.requester, pkg, output, showsData: link?.showsData };
  };
  const planning = useQuery({
    queryKey: [
      "plan",
      link?.hash,
      opening.dataUpdatedAt,
      account?.address,
      key,
      output?.length,
      link?.showsData,
      isUnlocked,
    ],
    enabled: opened !== undefined && parts !== undefined && key !== undefined,
    retry: false,
    gcTime: 0,
    networkMode: "always",
    structuralSharing: false,
    async queryFn({ signal }) {
      const { comparePaidJobs, describePaidJobs, findResult, organizerWording, planLinkJob } = await loadLinks();
      const { opened, search } = opening.data as NonNullable<typeof opening.data>;
      const job = toJob(opened, parts as Parts);
      const providerWarning = organizerWording.otherProviders;

      const plan = await planLinkJob(opened, job);
      if (plan.published !== undefined) return { plan, providerWarning };

      const paid = await comparePaidJobs(jobClient, opened, search, { pkg: job.pkg, derivesKeys: false, signal });
      const published = findResult(opened, paid.same?.jobId);
      const warnings = [...describePaidJobs(search, paid), ...plan.warnings];
      return { plan: { ...plan, published, warnings }, providerWarning, paidJob: published ? undefined : paid.same };
    },
  });
  if (link === undefined) return undefined;

  const { plan, providerWarning, paidJob } = planning.data ?? {};
  const error = opening.error ?? planning.error ?? undefined;

  const getObstacle = (): Obstacle | undefined => {
    if (error !== undefined) return { label: "See what's wrong with the link", step: "link" };
    if (plan?.published !== undefined) return { label: "The link already has this result", step: "link" };
    if (paidJob !== undefined) return { label: "You've already paid for this job", step: "link" };
    return plan === undefined ? { label: "Comparing it with your link" } : undefined;
  };

  const confirm = async (): Promise<ConfirmedPlan> => {
    const { getJobTag, parseLinkFile, replanLinkJob } = await loadLinks();
    try {
      const job = opened && parts && toJob(opened, parts);
      const current = job && (await replanLinkJob({ client, relays }, parseLinkFile(link.file), job));
      const { showsData } = requireAsShown(current?.plan, plan);

      // The payment stops if the account has opened a job since this search.
      const tag = getJobTag(opened as OpenedLink, search as NonNullable<typeof search>, {
        showsData,
        derivesKeys: false,
      });
      return { showsData, knownResults: current?.opened.results.length, tag };
    } catch (error) {
      void opening.refetch();
      throw error;
    }
  };

  return {
    opened,
    plan,
    paidJob,
    providerWarning,
    error,
    obstacle: getObstacle(),
    retry: () => void opening.refetch(),
    confirm,
  };
}
