import { isQuorateError } from "@quorate/core";
import {
  findResult,
  formatLinkPart,
  getRecountWarning,
  openLink,
  parseLinkFile,
  publishLinkJob,
} from "@quorate/sdk/internal/links";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useMemo } from "react";
import type { Hex } from "viem";
import { useJobClient, useSession } from "../../../connection/index.ts";
import { takeTurnToPublish } from "../../../data/links.ts";
import { useAttention } from "../../../lib/attention.ts";
import { LinkSharing } from "../../../parts/link-sharing.tsx";
import { routes } from "../../../routes.ts";
import { WalletButtons } from "../../../shell/connect.tsx";
import { Button, ButtonLink, Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import type { RequestDraft } from "../draft.ts";

/** Puts a job's result on the link that it was run for. */
export default function PublishCard({
  jobId,
  link: { file, showsData = false, knownResults = 0 },
  firstJobId,
}: {
  readonly jobId: Hex;
  readonly link: NonNullable<RequestDraft["link"]>;
  readonly firstJobId: Hex;
}): ReactNode {
  const { relays, networkKey } = useSession();
  const jobClient = useJobClient();
  const context = { ...jobClient, relays };
  const source = useMemo(() => parseLinkFile(file), [file]);

  const reading = useQuery({
    queryKey: ["link of a job", networkKey, jobId],
    gcTime: 0,
    structuralSharing: false,
    queryFn: ({ signal }) => openLink(context, source, { signal }),
  });
  const publishing = useMutation({
    mutationFn: (known: number) => publishLinkJob(context, source, { jobId, showsData, knownResults: known }),
    onError: () => void reading.refetch(),
  });
  const { mutate: publish, isPending } = publishing;
  useAttention(isPending);

  const canSend = jobClient.client.wallet !== undefined;
  useEffect(() => {
    if (canSend && takeTurnToPublish(firstJobId)) publish(knownResults);
  }, [canSend, firstJobId, knownResults, publish]);

  const opened = publishing.data ?? reading.data;
  const isPublished = opened && findResult(opened, jobId);
  if (opened !== undefined && isPublished && !isPending) {
    return (
      <Card title="Your link shows this result">
        <div className="stack">
          <LinkSharing opened={opened} />
        </div>
      </Card>
    );
  }

  const results = opened?.results.length ?? 0;
  // The warning below explains that refusal.
  const error = isQuorateError(publishing.error, "RUN_DECLINED") ? null : publishing.error;

  const renderAction = (): ReactNode => {
    if (isPending) return <Wait>Publishing it once the payment is final. Keep this page open</Wait>;
    if (reading.isPending) return <Wait>Opening the link</Wait>;
    if (!canSend) return <WalletButtons isCompact />;

    return (
      <div className="row">
        <Button kind="primary" onPress={() => publish(results)}>
          Publish the result
        </Button>
        <ButtonLink href={routes.link(formatLinkPart(source))}>Open the link</ButtonLink>
      </div>
    );
  };

  return (
    <Card title="Your link doesn't show this result yet">
      <div className="stack">
        <p className="soft small">One more transaction lists it for every reader. That costs only gas.</p>
        {opened !== undefined && results > knownResults && (
          <Note tone="warn">
            <p>{getRecountWarning(opened.announcement)}</p>
          </Note>
        )}
        {error !== null && <ErrorNote error={error} />}
        {renderAction()}
      </div>
    </Card>
  );
}
