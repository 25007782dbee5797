import { isQuorateError } from "@quorate/core";
import {
  type ConsentRequest,
  type ConsentReview,
  consentRequestToJson,
  type DetailedConsentReview,
} from "@quorate/proofs/internal";
import { type ConsentFile, type SubjectClient, toConsentFile } from "@quorate/sdk/internal/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import { Eye, EyeOff, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { writeSetting } from "../../../data/settings.ts";
import { explain } from "../../../lib/explain.ts";
import { count } from "../../../lib/format.ts";
import { toLinkPart } from "../../../lib/share.ts";
import { formatIntervals, formatStatement } from "../../../parts/statements.ts";
import { Button, Card, Disclosure, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { consentSetting } from "../consent-file.ts";
import styles from "../questions.module.css";
import { POLL_INTERVAL_MS } from "../records/read-again.tsx";
import { RecordFacts } from "../records/record-facts.tsx";
import { answerSentence, refusalWords, warningWords } from "../words.ts";
import { Refusal } from "./refusal.tsx";

/** What the answer would reveal, with the buttons to agree or decline. */
export function Review({
  request,
  subject,
  onConsent,
  onDecline,
}: {
  readonly request: ConsentRequest;
  readonly subject: SubjectClient;
  /** Called once the consent is stored. */
  readonly onConsent?: (file: ConsentFile) => void;
  readonly onDecline: () => void;
}): ReactNode {
  const { networkKey } = useSession();
  const review = useQuery({
    queryKey: ["review", networkKey, subject.publicKey[0].toString(), toLinkPart(consentRequestToJson(request))],
    queryFn: () => loadReview(subject, request),
    // Someone who has just enrolled is in the data provider's next tree.
    retry: (_, error) => isUnpublished(error),
    retryDelay: POLL_INTERVAL_MS,
    staleTime: Number.POSITIVE_INFINITY,
    // The SDK signs only the very object that it returned.
    structuralSharing: false,
  });
  const consenting = useMutation({
    mutationFn: async (reviewed: ConsentReview) => {
      const file = toConsentFile(await subject.consent(request, reviewed));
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
    return <LoadingRecord isPublishing={review.failureCount > 0} />;
  }
  const { record, revealed, warnings, answer } = review.data.review;
  const { elsewhere } = review.data;
  const { earlier, uncounted } = revealed;
  const statement = formatStatement(request.statement);
  // On its own, the answer about one number says the same as its range.
  const values = earlier.length === 0 && request.statement.kind === "attribute" ? [] : revealed.values;
  return (
    <Card title="If you agree">
      <div className="stack-wide">
        <div className={styles.columns}>
          <section className="stack-tight" aria-labelledby="learned">
            <h3 id="learned">What they learn</h3>
            <ul className={styles.bullets}>
              <Bullet icon={Eye}>{answerSentence(answer, statement)}</Bullet>
              {values.map(({ attribute, intervals }) => (
                <Bullet key={attribute.name} icon={Eye}>
                  Anyone with all your answers knows that {formatIntervals(intervals, attribute)}.
                </Bullet>
              ))}
              {uncounted === 0 ? undefined : (
                <Bullet icon={Eye}>
                  They may work out more from {count(uncounted, "earlier answer")} that included other numbers or
                  another record.
                </Bullet>
              )}
              {elsewhere === 0 ? undefined : (
                <Bullet icon={Eye}>
                  They may work out more from {count(elsewhere, "question")} that this browser has no record of.
                </Bullet>
              )}
              <Bullet icon={Eye}>They can prove the answer to anyone, forever. You can't take it back.</Bullet>
            </ul>
          </section>
          <section className="stack-tight" aria-labelledby="not-learned">
            <h3 id="not-learned">What stays hidden</h3>
            <ul className={styles.bullets}>
              {warnings.some(({ code, isClosingIn }) => code === "REVEALS_VALUE" && !isClosingIn) ? undefined : (
                <Bullet icon={EyeOff}>The value itself. They only get yes or no.</Bullet>
              )}
              <Bullet icon={EyeOff}>Your other records, and what others have asked about you.</Bullet>
              <Bullet icon={EyeOff}>
                The question and answer, from the public. It only sees that this account asked this data provider
                something, and when.
              </Bullet>
            </ul>
          </section>
        </div>
        <section className="stack-tight" aria-labelledby="record">
          <h3 id="record">Your record, which they don't see</h3>
          <RecordFacts record={record} />
        </section>
        {earlier.length === 0 ? undefined : (
          <Disclosure title={`You agreed to ${count(earlier.length, "earlier question")} about this`}>
            <ul className="stack-tight">
              {earlier.map((given, n) => (
                // biome-ignore lint/suspicious/noArrayIndexKey: the same question can come up twice
                <li key={n}>
                  {given.answer === undefined
                    ? `Is it true that ${formatStatement(given.statement)}?`
                    : answerSentence(given.answer, formatStatement(given.statement))}
                </li>
              ))}
            </ul>
          </Disclosure>
        )}
        {warnings.length === 0 ? undefined : (
          <Note tone="warn">
            {warnings.map(({ code, isClosingIn }) => (
              <p key={code}>{warningWords[isClosingIn ? "CLOSING_IN" : code]}</p>
            ))}
          </Note>
        )}
        <div className="row">
          <Button
            kind="primary"
            isDisabled={consenting.isPending}
            onPress={() => consenting.mutate(review.data.review)}
          >
            I agree
          </Button>
          <Button isDisabled={consenting.isPending} onPress={onDecline}>
            Decline
          </Button>
          {consenting.isPending ? <Wait>Signing</Wait> : undefined}
        </div>
        {consenting.error === null ? undefined : <ErrorNote error={consenting.error} />}
      </div>
    </Card>
  );
}

/** What a person sees until their record can be checked against the question. */
export function LoadingRecord({ isPublishing }: { readonly isPublishing: boolean }): ReactNode {
  if (!isPublishing) return <Wait>Loading your record and checking the question</Wait>;
  return <Wait>The data provider is registering your record. That can take some minutes, so keep this page open.</Wait>;
}

function isUnpublished(error: unknown): boolean {
  return isQuorateError(error, "RECORD_NOT_FOUND") && error.details?.state === "unpublished";
}

/** Reviews a request, and counts the consents that the review can't include because another browser gave them. */
async function loadReview(
  subject: SubjectClient,
  request: ConsentRequest,
): Promise<{ readonly review: DetailedConsentReview; readonly elsewhere: number }> {
  const review = await subject.review(request).catch(async (error: unknown) => {
    // The data provider knows the key, but this browser hasn't been used with it, such as a phone's.
    if (!isQuorateError(error, "SUBJECT_NOT_ENROLLED")) throw error;
    await subject.enrol({});
    return await subject.review(request);
  });
  const [log, states] = await Promise.all([subject.audit(), subject.states()]);
  const known = new Set([review.query, ...states.flatMap(({ consents }) => consents.map(({ query }) => query))]);
  const answered = log.filter(({ outcome }) => ["quoted", "asked", "answered"].includes(outcome));
  return { review, elsewhere: new Set(answered.map(({ query }) => query).filter((query) => !known.has(query))).size };
}

function Bullet({ icon: Icon, children }: { readonly icon: LucideIcon; readonly children: ReactNode }): ReactNode {
  return (
    <li>
      <Icon size={16} aria-hidden />
      <span>{children}</span>
    </li>
  );
}
