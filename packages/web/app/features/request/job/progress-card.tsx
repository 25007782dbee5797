import type { ReactNode } from "react";
import { Card, type Step, Stepper } from "../../../ui/index.ts";

const steps = [
  { id: "offers", title: "Offers" },
  { id: "payment", title: "Payment" },
  { id: "work", title: "Computing" },
] as const;

/** The layout of a job from the press on Pay until it has ended. */
export function ProgressCard({
  step,
  title,
  aside,
  hasFailed = false,
  children,
}: {
  readonly step: (typeof steps)[number]["id"];
  readonly title: string;
  readonly aside?: ReactNode;
  readonly hasFailed?: boolean;
  readonly children: ReactNode;
}): ReactNode {
  const current = steps.findIndex(({ id }) => id === step);
  const getState = (index: number): Step["state"] => {
    if (index === current) return hasFailed ? "failed" : "current";
    return index < current ? "done" : "ahead";
  };

  return (
    <div className="stack">
      <Stepper label="Steps of this job" steps={steps.map(({ title }, index) => ({ title, state: getState(index) }))} />
      <Card title={title} aside={aside}>
        <div className="stack">{children}</div>
      </Card>
    </div>
  );
}
