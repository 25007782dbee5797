import { Check, Info } from "lucide-react";
import type { ReactNode } from "react";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { AddressName } from "../../../connection/index.ts";
import { Card, ErrorNote, Note, Wait, WithDates } from "../../../ui/index.ts";
import styles from "../questions.module.css";
import { useAnswer } from "../use-answer.ts";
import { answerSentence } from "../words.ts";
import { Receipt } from "./receipt.tsx";

/** The answer, what it says and what not, and its receipt. */
export function Answered({ record, view }: OwnQuestion): ReactNode {
  const { data, error, refetch } = useAnswer(view);
  if (data === undefined) {
    return (
      <Card title="The answer">
        {error === null ? (
          <Wait>Decrypting the answer</Wait>
        ) : (
          <ErrorNote error={error} onRetry={() => void refetch()} />
        )}
      </Card>
    );
  }
  const { answer, isProven } = data;
  return (
    <>
      <Card title="The answer">
        <div className={styles.answer}>
          <p className={styles.answerWords}>
            <span className={answer ? styles.yes : styles.no}>{answer ? "Yes" : "No"}</span>
            <WithDates>{answerSentence(answer, view.statement).replace(/^\w+/, "")}</WithDates>
          </p>
          {isProven ? (
            <p className="soft">
              Proven from the records of <AddressName address={view.provider} />
            </p>
          ) : (
            <Note tone="warn">
              <p>
                This app doesn't have the key to check the proof, so the answer may be wrong. Tell whoever runs this
                site.
              </p>
            </Note>
          )}
        </div>
      </Card>
      <Card title="What this tells you">
        <div className="grid-2">
          <ul className={styles.bullets}>
            {isProven ? (
              <Point isKnown>The answer follows from the data provider's published records.</Point>
            ) : undefined}
            <Point isKnown>
              {record.person === 0n
                ? "The record belongs to the person with that card. You didn't compare ID details."
                : "The record belongs to the person whose ID you saw."}
            </Point>
            <Point>Everyone can see on the chain that you asked this data provider, and when.</Point>
          </ul>
          <ul className={styles.bullets}>
            <Point>You don't learn the value itself.</Point>
            <Point isKnown>
              Others can't see the question or the answer. The person and the data provider know both.
            </Point>
            <Point>The proof can't tell if the record itself is true. For that you trust the data provider.</Point>
          </ul>
        </div>
      </Card>
      <Receipt record={record} />
    </>
  );
}

function Point({ isKnown = false, children }: { readonly isKnown?: boolean; readonly children: ReactNode }): ReactNode {
  return (
    <li>
      {isKnown ? <Check size={16} aria-hidden /> : <Info size={16} aria-hidden />}
      <span>{children}</span>
    </li>
  );
}
