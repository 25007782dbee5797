import { isQuorateError } from "@quorate/core";
import type { ConsentRequest } from "@quorate/proofs/internal";
import type { MarketClient } from "@quorate/sdk";
import { completeRequest, type Invitation, sendAgreement } from "@quorate/sdk/internal/checks";
import type { ConsentFile, SubjectClient } from "@quorate/sdk/internal/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import type { Hex } from "viem";
import { useSession } from "../../../connection/index.ts";
import { Card, ErrorNote, Wait } from "../../../ui/index.ts";
import { LoadingRecord, Review } from "../consent/review.tsx";
import { Enroll } from "../records/enroll.tsx";

/** Props of {@link Decide}. */
export type DecideProps = {
  readonly invitation: Invitation;
  readonly subject: SubjectClient;
  readonly onSigned: () => void;
  /** Called once a relay has the consent. */
  readonly onSent: () => Promise<void>;
  readonly onDecline: () => void;
};

/** Enrolls the person if needed, shows what the asker would learn, and sends their consent. */
export function Decide({ invitation, subject, onSigned, onSent, onDecline }: DecideProps): ReactNode {
  const { relays, questions, networkKey } = useSession();
  const [isPublishing, setPublishing] = useState(false);

  const completed = useQuery({
    queryKey: ["completed-request", networkKey, invitation.secret, subject.publicKey[0].toString()],
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    async queryFn({ signal }) {
      if (!(await isEnrolled(subject, invitation.request.dataset))) return null;
      const onWait = (): void => setPublishing(true);
      return await completeRequest(questions as MarketClient, subject, invitation, { signal, onWait });
    },
  });
  const sending = useMutation({
    mutationFn: (given: { request: ConsentRequest; consent: ConsentFile }) =>
      sendAgreement(relays, subject, { ...given, invitation }),
    onMutate: onSigned,
    onSuccess: onSent,
  });

  if (sending.isError) return <ErrorNote error={sending.error} onRetry={() => sending.mutate(sending.variables)} />;
  if (!sending.isIdle) return <Wait>Sending it</Wait>;

  const { data: request, isFetching } = completed;
  if (isFetching) return <LoadingRecord isPublishing={isPublishing} />;
  if (completed.error !== null) return <ErrorNote error={completed.error} onRetry={() => void completed.refetch()} />;
  if (request === undefined) return <LoadingRecord isPublishing={false} />;

  if (request === null) {
    return (
      <Card title="Enter your code">
        <Enroll subject={subject} onEnrolled={() => void completed.refetch()} />
      </Card>
    );
  }

  return (
    <Review
      request={request}
      subject={subject}
      onConsent={(consent) => sending.mutate({ request, consent })}
      onDecline={onDecline}
    />
  );
}

/** Also picks up an enrollment that was made on another device. */
async function isEnrolled(subject: SubjectClient, dataset: Hex): Promise<boolean> {
  if ((await subject.states()).some(({ persons }) => dataset in persons)) return true;

  try {
    await subject.enrol({});
    return true;
  } catch (error) {
    if (isQuorateError(error, "CANNOT_ANSWER")) return false;
    throw error;
  }
}
