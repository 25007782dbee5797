import { JobStatus, Verdict } from "@quorate/core/internal";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { useNames } from "../../../connection/index.ts";
import { shortHex } from "../../../lib/format.ts";
import { AgreementCard, describeAgreement } from "../../../parts/agreement.tsx";
import { Card } from "../../../ui/index.ts";
import { getLanes } from "./watch/lanes.ts";

/** Heads an accepted result: who agreed on it, and who didn't. */
export function Agreement({ view, children }: { readonly view: JobView; readonly children?: ReactNode }): ReactNode {
  const getName = useNames();
  const { status, terms, panel } = view;
  if (status !== JobStatus.Accepted) return;
  if (terms === undefined) return <Card title="The providers agreed">{children}</Card>;

  const agreed = panel.filter(({ seat, verdict }) => seat !== undefined && verdict === Verdict.Aligned);
  const others = getLanes(view).filter(({ tone }) => tone === "warn" || tone === "bad");
  return (
    <AgreementCard
      title={describeAgreement(agreed.length, terms.seats)}
      providers={agreed.map(({ provider }) => provider)}
      notes={others.map(({ provider, text }) => `${getName(provider).name ?? shortHex(provider)}: ${text}`)}
    >
      {children}
    </AgreementCard>
  );
}
