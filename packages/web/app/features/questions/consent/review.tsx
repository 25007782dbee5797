import { type ConsentRequest, type ConsentReview, consentRequestToJson } from "@quorate/proofs";
import { type ConsentFile, consentFileOf, type SubjectClient } from "@quorate/sdk/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import { Check, Eye, EyeOff, X } from "lucide-react";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { writeSetting } from "../../../data/settings.ts";
import { explain } from "../../../lib/explain.ts";
import { toLinkPart } from "../../../lib/share.ts";
import { Button, Card, ErrorNote, Facts, Note, Wait } from "../../../ui/index.ts";
import { consentSetting } from "../consent-file.ts";
import styles from "../questions.module.css";
import { refusalWords } from "../words.ts";
import { Refusal } from "./refusal.tsx";

/** What the answer would tell, and the yes or no to it. */
export function Review({
  request,
  subject,
  onConsent,
  onDecline,
}: {
  readonly request: ConsentRequest;
  readonly subject: SubjectClient;
  /** Told once the consent is kept. */
  readonly onConsent?: (file: ConsentFile) => void;
  readonly onDecline: () => void;
}): ReactNode {
  const { networkKey } = useSession();
  const review = useQuery({
    queryKey: ["review", networkKey, subject.publicKey[0].toString(), toLinkPart(consentRequestToJson(request))],
    queryFn: () => subject.review(request),
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    // What was reviewed is told by the object itself; nothing else is signed.
    structuralSharing: false,
  });
  const consenting = useMutation({
    mutationFn: async (reviewed: ConsentReview) => {
      const file = consentFileOf(await subject.consent(request, reviewed));
      await writeSetting(consentSetting(file.query), file);
      onConsent?.(file);
    },
  });
  if (review.error !== null) {
    const { code, message } = explain(review.error);
    if (refusalWords(code) === undefined) {
      return <ErrorNote error={review.error} onRetry={() => void review.refetch()} />;
    }
    return <Refusal code={code} message={message} onRetry={() => void review.refetch()} />;
  }
  if (review.data === undefined) {
    return <Wait>Loading your record and checking the question</Wait>;
  }
  const { words, warnings, answer } = review.data;
  return (
    <Card title="If you agree">
      <div className="stack">
        <Facts
          rows={[
            ["The answer", <strong key="a">{answer ? "Yes, it's true" : "No, it isn't true"}</strong>],
            ["With earlier answers", words.together],
            ["Your record (hidden from them)", words.record],
          ]}
        />
        <div className="grid-2">
          <section className={styles.column} aria-labelledby="learned">
            <h3 id="learned" className="row">
              <Eye size={18} aria-hidden /> What they learn
            </h3>
            <ul className={styles.bullets}>
              <Bullet isLearned>{words.learns}</Bullet>
              <Bullet isLearned>{words.forever}</Bullet>
            </ul>
          </section>
          <section className={styles.column} aria-labelledby="not-learned">
            <h3 id="not-learned" className="row">
              <EyeOff size={18} aria-hidden /> What stays hidden
            </h3>
            <ul className={styles.bullets}>
              <Bullet>The value itself. They only get yes or no.</Bullet>
              <Bullet>Your other records, and what others have asked about you.</Bullet>
              <Bullet>
                Question and answer, from everyone else. The chain only shows that this account asked this data provider
                something, and when.
              </Bullet>
            </ul>
          </section>
        </div>
        {warnings.length === 0 ? undefined : (
          <Note tone="warn">
            <p>
              <strong>Before you agree</strong>
            </p>
            {warnings.map(({ code, text }) => (
              <p key={code}>{text}</p>
            ))}
          </Note>
        )}
        <div className="row">
          <Button kind="primary" isDisabled={consenting.isPending} onPress={() => consenting.mutate(review.data)}>
            I agree
          </Button>
          <Button isDisabled={consenting.isPending} onPress={onDecline}>
            No
          </Button>
          {consenting.isPending ? <Wait>Signing</Wait> : undefined}
        </div>
        {consenting.error === null ? undefined : <ErrorNote error={consenting.error} />}
      </div>
    </Card>
  );
}

function Bullet({
  isLearned = false,
  children,
}: {
  readonly isLearned?: boolean;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <li>
      {isLearned ? <Check size={16} aria-hidden /> : <X size={16} aria-hidden />}
      <span>{children}</span>
    </li>
  );
}
