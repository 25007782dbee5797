import type { JobView } from "@quorate/sdk/internal/steps";
import { Check, Eye, Lock, X } from "lucide-react";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { AddressName, useNames } from "../../../../connection/index.ts";
import { shortHex } from "../../../../lib/format.ts";
import styles from "./lanes.module.css";
import { getLanes } from "./lanes.ts";

const steps = [
  { title: "Lock in", Icon: Lock },
  { title: "Reveal", Icon: Eye },
  { title: "Agree", Icon: Check },
] as const;

/** Each provider's commit, reveal and agreement. */
export function LanesView({
  view,
  differing,
  label = "Providers",
}: {
  readonly view: JobView;
  readonly differing?: readonly Address[] | undefined;
  readonly label?: string;
}): ReactNode {
  const getName = useNames();
  return (
    <div>
      <div className={styles.heading} aria-hidden="true">
        {steps.map(({ title }) => (
          <span key={title}>{title}</span>
        ))}
      </div>
      <ul aria-label={label} aria-live="polite">
        {getLanes(view, differing).map(({ provider, marks, text, tone, replaces, answer }) => (
          <li key={provider} className={styles.lane} data-tone={tone} aria-atomic="true">
            <div>
              <AddressName address={provider} />
              <p className="small">
                <span className={styles.state}>{text}</span>{" "}
                {answer && (
                  <code className="soft" title="Start of the answer's hash">
                    {answer}
                  </code>
                )}
              </p>
              {replaces && <p className="soft small">Stepped in for {getName(replaces).name ?? shortHex(replaces)}</p>}
            </div>
            {steps.map(({ title, Icon }, index) => (
              <span key={title} className={styles.step} data-mark={marks[index]} aria-hidden="true">
                <span>{marks[index] === "failed" ? <X size={16} /> : <Icon size={16} />}</span>
              </span>
            ))}
          </li>
        ))}
      </ul>
    </div>
  );
}
