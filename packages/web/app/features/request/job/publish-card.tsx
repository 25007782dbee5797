import { formatLinkPart, openLink, parseLinkFile, publishResult } from "@quorate/sdk/internal/links";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useMemo } from "react";
import type { Hex } from "viem";
import { useJobClient, useSession } from "../../../connection/index.ts";
import { takeTurnToPublish } from "../../../data/links.ts";
import { useAttention } from "../../../lib/attention.ts";
import { LinkSharing } from "../../../parts/link-sharing.tsx";
import { routes } from "../../../routes.ts";
import { WalletButtons } from "../../../shell/connect.tsx";
import { Button, ButtonLink, Card, ErrorNote, Wait } from "../../../ui/index.ts";
import type { RequestDraft } from "../draft.ts";

/** Puts a job's result on the link that it was run for. */
export default function PublishCard({
  jobId,
  link: { file, showsData = false },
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
  const publishing = useMutation({ mutationFn: () => publishResult(context, source, { jobId, showsData }) });
  const { mutate: publish, isPending } = publishing;
  useAttention(isPending);

  const canSend = jobClient.client.wallet !== undefined;
  useEffect(() => {
    if (canSend && takeTurnToPublish(firstJobId)) publish();
  }, [canSend, firstJobId, publish]);

  const opened = publishing.data ?? reading.data;
  const isPublished = opened?.results.some((result) => result.state === "found" && result.jobId === jobId);
  if (opened !== undefined && isPublished && !isPending) {
    return (
      <Card title="Your link shows this result">
        <div className="stack">
          <LinkSharing opened={opened} />
        </div>
      </Card>
    );
  }

  const renderAction = (): ReactNode => {
    if (isPending) return <Wait>Publishing it once the payment is final. Keep this page open</Wait>;
    if (reading.isPending) return <Wait>Opening the link</Wait>;
    if (!canSend) return <WalletButtons isCompact />;

    return (
      <div className="row">
        <Button kind="primary" onPress={() => publish()}>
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
        {publishing.error !== null && <ErrorNote error={publishing.error} />}
        {renderAction()}
      </div>
    </Card>
  );
}
