import type { Receipt } from "@quorate/proofs/internal";
import type { CheckedReceipt, CheckStep, JudgedReceipt } from "@quorate/receipt-check/internal";
import { signalWords } from "@quorate/receipt-check/internal/questions";
import { CircleAlert, CircleCheck, CircleDashed, CircleHelp } from "lucide-react";
import type { ReactNode } from "react";
import { formatMoment } from "../../lib/format.ts";
import { formatStoredStatement } from "../../parts/statements.ts";
import { Button, CopyButton, Facts, Hash, Note } from "../../ui/index.ts";
import styles from "./check.module.css";
import { describeStep, getHeadline, type Whose } from "./words.ts";

/** The verdict on a receipt, and its answer if that may be shown. */
export function Verdict({
  checked: { facts, receipt },
  whose,
  onRetry,
}: {
  readonly checked: JudgedReceipt;
  readonly whose: Whose;
  readonly onRetry: () => void;
}): ReactNode {
  const headline = getHeadline({ facts, statement: formatStoredStatement(receipt?.statement) }, whose);
  return (
    <>
      <Note tone={headline.tone}>
        <p className={styles.headline}>{headline.sentence}</p>
        <p>{headline.advice}</p>
        {headline.verdict === "unknown" ? (
          <Button isSmall onPress={onRetry}>
            Check again
          </Button>
        ) : undefined}
      </Note>
      {headline.answerSentence && (
        <p className={headline.verdict === "accepted" ? styles.answer : undefined}>{headline.answerSentence}</p>
      )}
    </>
  );
}

/** Who asked, and how recent the records were. */
export function Origin({
  checked: { root, askerPresent },
  receipt,
}: {
  readonly checked: CheckedReceipt;
  readonly receipt: Receipt;
}): ReactNode {
  const rows: (readonly [string, ReactNode])[] = [
    [
      "Asked by",
      <span key="a">
        <Hash value={receipt.asker} label="address" />{" "}
        <span className="soft small">
          {askerPresent
            ? "They signed your phrase."
            : "Anyone can copy a receipt, so this may not be the person showing it to you."}
        </span>
      </span>,
    ],
  ];
  if (root) rows.push(["Records dated", formatMoment(root.publishedAt)]);
  if (root?.supersededAt) {
    rows.push([
      "Later update",
      <span key="u">
        {formatMoment(root.supersededAt)}{" "}
        <span className="soft small">
          Data providers update their records routinely. That doesn't say whether this person's record changed.
        </span>
      </span>,
    ]);
  }
  return <Facts rows={rows} />;
}

/** Each step of the check with its outcome. */
export function Steps({ steps }: { readonly steps: readonly CheckStep[] }): ReactNode {
  return (
    <ol className={styles.steps} aria-label="Parts of the check">
      {steps.map((step) => (
        <li key={step.id} className={styles[getStepState(step)]}>
          {icons[getStepState(step)]}
          <div className="stack-tight">
            <h3>{describeStep(step).title}</h3>
            <p className="soft">{describeStep(step).meaning}</p>
            {step.code === undefined ? undefined : <code className="soft small">{step.code}</code>}
          </div>
        </li>
      ))}
    </ol>
  );
}

/**
 * How a step is shown. An untrusted provider isn't shown as a fault of the receipt, since trust is the visitor's
 * choice.
 */
function getStepState({ id, state }: CheckStep): CheckStep["state"] {
  return id === "provider" && state === "refused" ? "unknown" : state;
}

const icons = {
  passed: <CircleCheck size={20} role="img" aria-label="passed" />,
  refused: <CircleAlert size={20} role="img" aria-label="refused" />,
  unknown: <CircleHelp size={20} role="img" aria-label="not known" />,
  skipped: <CircleDashed size={20} role="img" aria-label="not looked at" />,
} as const;

/** The public inputs of the proof. */
export function Signals({ checked }: { readonly checked: CheckedReceipt }): ReactNode {
  return (
    <dl className={styles.signals}>
      {checked.signals.map(({ name, value }) => (
        <div key={name}>
          <dt>
            {signalWords[name].title} <code className="soft small">{name}</code>
          </dt>
          <dd className="stack-tight">
            <span className={styles.value}>
              <code title={value.toString()}>{shortNumber(value)}</code>
              <CopyButton text={value.toString()} label={`Copy the number ${name}`} />
            </span>
            <span className="soft">{signalWords[name].meaning}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}

const ENDS = 8;

function shortNumber(value: bigint): string {
  const text = value.toString();
  return text.length <= 2 * ENDS + 1 ? text : `${text.slice(0, ENDS)}…${text.slice(-ENDS)}`;
}
