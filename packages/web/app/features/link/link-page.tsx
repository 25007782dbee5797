import { isQuorateError, systemClock, unixSeconds } from "@quorate/core/internal";
import {
  fetchLinkContent,
  isDraw,
  isRewardAnnouncement,
  type OpenedLink,
  openLink,
  parseLink,
} from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense } from "react";
import { useParams } from "wouter";
import { type Session, useSession } from "../../connection/index.ts";
import { blocksFromFiles, readSeenAt, saveSeenAt } from "../../data/links.ts";
import { AccountLine } from "../../parts/account-line.tsx";
import { LinkRules } from "../../parts/link-rules.tsx";
import { LinkSharing } from "../../parts/link-sharing.tsx";
import { NamesakeWarning } from "../../parts/namesake-warning.tsx";
import { UnpublishedJob } from "../../parts/unpublished-job.tsx";
import { routes } from "../../routes.ts";
import { ButtonLink, Card, Disclosure, ErrorNote, Moment, Note, Page, Wait } from "../../ui/index.ts";
import { LinkResults } from "./link-results.tsx";
import { OrganizerCard } from "./organizer-card.tsx";

const LinkFileDrop = lazy(() => import("./link-file-drop.tsx"));
const RewardPage = lazy(() => import("./reward-page.tsx"));

type Loaded =
  | { readonly opened: OpenedLink; readonly seenAt: number | undefined }
  | { readonly rewardBlock: Uint8Array };

/** How often an open page looks for a new result. */
const REFRESH_MS = 30_000;

/** A short link. An announcement shows its rules at first, and later its results. Rewards have their own page. */
export default function LinkPage(): ReactNode {
  const { part = "" } = useParams<{ part?: string }>();
  const session = useSession();
  const { data, error, refetch } = useQuery<Loaded>({
    queryKey: ["link", session.networkKey, part],
    retry: false,
    gcTime: 0,
    refetchInterval: ({ state }) => (state.data && "rewardBlock" in state.data ? false : REFRESH_MS),
    structuralSharing: false,
    queryFn: ({ signal }) => loadLink(session, part, signal),
  });

  if (data === undefined) {
    return (
      <Page width="narrow" title="Announcement">
        {error === null ? (
          <Wait>Opening the link</Wait>
        ) : (
          <Unavailable part={part} error={error} onRetry={() => void refetch()} />
        )}
      </Page>
    );
  }

  if ("rewardBlock" in data) {
    return (
      <Suspense fallback={<Wait isBrief>Opening the link</Wait>}>
        <RewardPage key={part} part={part} block={data.rewardBlock} />
      </Suspense>
    );
  }

  const { opened, seenAt } = data;
  const { announcement, results } = opened;
  return (
    <Page width={results.length > 1 ? "wide" : "narrow"} title={announcement.name}>
      <NamesakeWarning announcement={announcement} />
      <UnpublishedJob opened={opened} />
      {results.length === 0 ? (
        <>
          <NoResult opened={opened} />
          <Card title="Rules">
            <LinkRules announcement={announcement} />
          </Card>
        </>
      ) : (
        <>
          <LinkResults opened={opened} seenAt={seenAt} />
          <Disclosure title="The announced rules">
            <LinkRules announcement={announcement} />
          </Disclosure>
        </>
      )}
      <OrganizerCard opened={opened} />
      <Card title="This link">
        <div className="stack">
          <LinkSharing opened={opened} />
        </div>
      </Card>
    </Page>
  );
}

async function loadLink({ jobs: client, relays }: Session, part: string, signal: AbortSignal): Promise<Loaded> {
  const link = parseLink(part);
  const blocks = blocksFromFiles.get(link.hash) ?? [];
  const { json, block } = await fetchLinkContent(relays, { ...link, blocks }, { signal });
  if (isRewardAnnouncement(json)) return { rewardBlock: block };

  const opened = await openLink({ client, relays }, { ...link, blocks: [block, ...blocks] }, { signal });

  const seenAt = await readSeenAt(link.hash);
  const isBeforeLock = isDraw(opened.announcement.program) && opened.lockedAt === undefined;
  if (seenAt !== undefined || !isBeforeLock) return { opened, seenAt };

  // The later of two clocks, so that neither a slow device nor a lagging endpoint makes a late reader early.
  const { timestamp } = await client.public.getBlock();
  await saveSeenAt(link.hash, Math.max(Number(timestamp), unixSeconds(systemClock)));
  return { opened, seenAt };
}

function NoResult({ opened: { lockedAt, announcement } }: { readonly opened: OpenedLink }): ReactNode {
  return (
    <Note>
      <AccountLine account={announcement.requester} isLink />
      {lockedAt === undefined ? (
        <p>
          <strong>No result yet.</strong> It will appear on this page, so keep the link. Only this account can add one,
          and these rules can't change.
        </p>
      ) : (
        <p>
          <strong>The list was locked on</strong> <Moment at={lockedAt} />. The winners will appear here once the
          organizer publishes them.
        </p>
      )}
    </Note>
  );
}

function Unavailable({
  part,
  error,
  onRetry,
}: {
  readonly part: string;
  readonly error: unknown;
  readonly onRetry: () => void;
}): ReactNode {
  const { networks } = useSession();

  return (
    <>
      <ErrorNote error={error} onRetry={onRetry}>
        {networks.all.length > 1 && (
          <ButtonLink isSmall href={routes.settings}>
            Choose another network
          </ButtonLink>
        )}
      </ErrorNote>
      <Suspense>{isQuorateError(error, "LINK_NOT_FOUND") && <LinkFileDrop part={part} onTaken={onRetry} />}</Suspense>
    </>
  );
}
