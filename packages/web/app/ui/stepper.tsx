import { Check, X } from "lucide-react";
import type { ReactNode } from "react";
import styles from "./stepper.module.css";

/** One step of a `Stepper`. */
export type Step = {
  readonly title: string;
  readonly state: "done" | "current" | "ahead" | "failed";
  /** What is being waited for, or what was done. */
  readonly note?: ReactNode;
  /** Makes the step a link. */
  readonly href?: string;
};

const words = { done: "done", current: "now", ahead: "ahead", failed: "failed" } as const;

/** Shows progress through a sequence of steps. */
export function Stepper({ label, steps }: { readonly label: string; readonly steps: readonly Step[] }): ReactNode {
  return (
    <ol className={styles.steps} aria-label={label}>
      {steps.map(({ title, state, note, href }, index) => {
        const renderMark = (): ReactNode => {
          if (state === "done") return <Check size={14} />;
          if (state === "failed") return <X size={14} />;
          return index + 1;
        };

        return (
          <li
            key={title}
            className={`${styles.step} ${state === "ahead" ? "" : styles[state]}`}
            aria-current={state === "current" ? "step" : undefined}
          >
            <span className={styles.mark} aria-hidden="true">
              {renderMark()}
            </span>
            <span>
              {href === undefined ? title : <a href={href}>{title}</a>}
              <span className="visually-hidden"> ({words[state]})</span>
              {note === undefined ? undefined : <div className="soft small">{note}</div>}
            </span>
          </li>
        );
      })}
    </ol>
  );
}
