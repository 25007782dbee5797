import { describeKeyRisk } from "@quorate/receipt-check/internal/verdict";
import type { ReactNode } from "react";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { AddressName } from "../../../connection/index.ts";
import { formatBirthDate } from "../../../parts/person-words.ts";
import { Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import styles from "../questions.module.css";
import { useAnswer } from "../use-answer.ts";
import { answerSentence } from "../words.ts";
import { Receipt } from "./receipt.tsx";

/** The answer, what it rests on, and its receipt. */
export function Answered({ record, view, statement }: OwnQuestion & { readonly statement: string }): ReactNode {
  const { data, error, refetch } = useAnswer(view);
  if (data === undefined)
    return error ? <ErrorNote error={error} onRetry={() => void refetch()} /> : <Wait>Decrypting the answer</Wait>;
  const [, word, rest] = /^(\p{L}*)(.*)$/su.exec(answerSentence(data.answer, statement)) ?? [];
  return (
    <>
      <Card>
        <div className="stack">
          <p className={styles.answerWords}>
            <span className={data.answer ? styles.yes : styles.no}>{word}</span>
            {rest}
          </p>
          <p>{describeOwner(record)}</p>
          {data.keyRisk && (
            <Note tone="warn">
              <p>{describeKeyRisk(data.keyRisk)}</p>
            </Note>
          )}
          {data.isProven ? (
            <p>
              Proven from the records of <AddressName address={view.provider} />
            </p>
          ) : (
            <Note tone="warn">
              <p>
                This app doesn't have the key to check the proof, so the answer may be wrong. Reload the page. If that
                doesn't help, tell whoever runs this site.
              </p>
            </Note>
          )}
          <ul className="stack-tight soft small">
            <li>The proof can't tell if the record itself is true. For that you trust the data provider.</li>
            <li>The public sees only that you asked this data provider something, and when.</li>
          </ul>
        </div>
      </Card>
      <Receipt record={record} />
    </>
  );
}

function describeOwner({ about, person, askerName }: OwnQuestion["record"]): string {
  if (about !== undefined)
    return `The record belongs to ${about.name}, born ${formatBirthDate(about.birthDate)}, whose ID you saw.`;
  if (askerName === "yourself") return "The record is your own.";
  return person === 0n
    ? "The record belongs to the owner of the link. You didn't compare ID details."
    : "The record belongs to the person whose ID you saw. To confirm who that is, check the receipt with their ID details.";
}
