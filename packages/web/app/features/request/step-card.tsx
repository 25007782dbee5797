import type { ReactNode } from "react";
import type { FormStep } from "./form-steps.ts";
import styles from "./step-card.module.css";

/** A boxed step of the form. */
export function StepCard({
  title,
  step,
  children,
}: {
  readonly title: string;
  readonly step?: FormStep;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <div className={styles.step} data-step={step}>
      <h3>{title}</h3>
      {children}
    </div>
  );
}
