import { CircleAlert, CircleCheck, Info, TriangleAlert } from "lucide-react";
import { type ReactNode, useEffect } from "react";
import { ProgressBar } from "react-aria-components";
import { whenChainIsBack } from "../lib/chain-is-back.ts";
import { findSentence } from "../lib/error-sentences.ts";
import { explain } from "../lib/explain.ts";
import { locale } from "../lib/locale.ts";
import { Button } from "./button.tsx";
import styles from "./note.module.css";

/** A note's severity. */
export type Tone = "info" | "good" | "warn" | "bad";

const icons = { info: Info, good: CircleCheck, warn: TriangleAlert, bad: CircleAlert } as const;

/** An inline message. */
export function Note({ tone = "info", children }: { readonly tone?: Tone; readonly children: ReactNode }): ReactNode {
  const Icon = icons[tone];
  return (
    <div className={`${styles.note} ${styles[tone]}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon size={18} aria-hidden />
      <div className={styles.body}>{children}</div>
    </div>
  );
}

/** Shows an error as a sentence, with a retry button. If the chain was unreachable, it retries once the chain is back. */
export function ErrorNote({
  error,
  onRetry,
  retryLabel = "Try again",
  children,
}: {
  readonly error: unknown;
  readonly onRetry?: () => void;
  readonly retryLabel?: string;
  /** Additional actions. */
  readonly children?: ReactNode;
}): ReactNode {
  const { code, message, isRejection } = explain(error);
  useEffect(() => (code === "NODE_UNREACHABLE" && onRetry ? whenChainIsBack(onRetry) : undefined), [code, onRetry]);

  const sentence = findSentence(error, code, locale);
  const hasDetails = !isRejection && code !== "SHARED_TEXT_INVALID";
  return (
    <Note tone={isRejection ? "warn" : "bad"}>
      <p>{sentence ?? message}</p>
      {hasDetails && <ErrorDetails code={code} message={sentence === undefined ? "" : message} />}
      <div className="row">
        {onRetry === undefined ? undefined : (
          <Button isSmall onPress={onRetry}>
            {retryLabel}
          </Button>
        )}
        {children}
      </div>
    </Note>
  );
}

/** An error's code and raw text, folded. */
export function ErrorDetails({ code, message }: { readonly code: string; readonly message: string }): ReactNode {
  return (
    <details className="small">
      <summary>Details</summary>
      <p lang="en">
        {message} <code>{code}</code>
      </p>
    </details>
  );
}

/** A short status label. */
export function Badge({
  tone = "neutral",
  children,
}: {
  readonly tone?: Tone | "neutral";
  readonly children: ReactNode;
}): ReactNode {
  return <span className={`${styles.badge} ${styles[tone]}`}>{children}</span>;
}

/** A spinner with a label. */
export function Wait({
  children,
  isBrief = false,
}: {
  readonly children: ReactNode;
  /** Usually over at once, so it appears only after a moment. */
  readonly isBrief?: boolean;
}): ReactNode {
  return (
    <div className={isBrief ? `${styles.wait} ${styles.brief}` : styles.wait} role="status">
      <span className={styles.spinner} aria-hidden="true" />
      <span>{children}</span>
    </div>
  );
}

/** A progress bar. */
export function Progress({
  label,
  value,
  max,
  note,
}: {
  readonly label: string;
  readonly value: number;
  readonly max: number;
  /** Replaces the percentage. */
  readonly note?: string;
}): ReactNode {
  const bounded = Math.min(Math.max(value, 0), max);
  return (
    <ProgressBar aria-label={label} value={bounded} maxValue={max} className={styles.bar ?? ""}>
      {({ percentage = 0, valueText }) => (
        <>
          <div className={styles.barLabel}>
            <span>{label}</span>
            <span className="numeric">{note ?? valueText}</span>
          </div>
          <div className={styles.track}>
            <div className={styles.fill} style={{ width: `${percentage}%` }} />
          </div>
        </>
      )}
    </ProgressBar>
  );
}

/** An empty state. */
export function Empty({ children }: { readonly children: ReactNode }): ReactNode {
  return <div className={styles.empty}>{children}</div>;
}
