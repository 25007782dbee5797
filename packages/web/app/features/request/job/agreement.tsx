import { JobStatus, Verdict } from "@quorate/core";
import type { JobView } from "@quorate/sdk";
import { CircleCheck } from "lucide-react";
import type { ReactNode } from "react";
import { AddressName, useNames } from "../../../connection/index.ts";
import { count, shortHex } from "../../../lib/format.ts";
import styles from "./agreement.module.css";
import { getLanes } from "./watch/lanes.ts";

/** Heads an accepted result: who agreed on it, and who didn't. */
export function Agreement({ view, children }: { readonly view: JobView; readonly children?: ReactNode }): ReactNode {
  const getName = useNames();
  const { status, terms, panel } = view;
  if (status !== JobStatus.Accepted || terms === undefined) return;
  const agreed = panel.filter(({ seat, verdict }) => seat !== undefined && verdict === Verdict.Aligned);
  const others = getLanes(view).filter(({ tone }) => tone === "warn" || tone === "bad");
  return (
    <section className={styles.agreement} aria-label="Agreement">
      <div className="stack-tight">
        <h2>
          <CircleCheck size={20} aria-hidden />
          {`${agreed.length} of ${count(terms.seats, "provider")} agreed`}
        </h2>
        <p className={styles.names}>
          {agreed.map(({ provider }) => (
            <AddressName key={provider} address={provider} />
          ))}
        </p>
        {others.map(({ provider, text }) => (
          <p key={provider} className={styles.other}>
            {getName(provider).name ?? shortHex(provider)}: {text}
          </p>
        ))}
      </div>
      {children}
    </section>
  );
}
