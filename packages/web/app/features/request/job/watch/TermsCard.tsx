import { type JobFacts, ZERO_ADDRESS } from "@quorate/core";
import type { JobView } from "@quorate/sdk";
import type { ReactNode } from "react";
import { AddressName, Amount } from "../../../../connection/index.ts";
import { formatDuration, shortHex } from "../../../../lib/format.ts";
import { Card, Facts, Hash, Moment } from "../../../../ui/index.ts";

/** What the requester laid down. */
export function TermsCard({
  view,
  facts,
}: {
  readonly view: JobView;
  readonly facts: JobFacts | undefined;
}): ReactNode {
  const { terms, openedAt } = view;
  if (terms === undefined) return;
  return (
    <Card title="Terms">
      <Facts
        rows={[
          ["Job id", <Hash key="id" value={view.jobId} label="job id" />],
          ["Requested by", <AddressName key="requester" address={terms.requester} />],
          ...(openedAt === undefined ? [] : [["Started", <Moment key="opened" at={openedAt} />] as const]),
          ["Held by the contract", <Amount key="escrow" value={view.money.escrow} token={terms.token} />],
          ["Bond per company", <Amount key="bond" value={terms.bond} token={terms.token} />],
          ["Settlement fee", <Amount key="fee" value={terms.carrierFee} token={terms.token} />],
          ["No-result fee", `${terms.calloutBps / 100} % of the price`],
          ["Standby fee", `${terms.standbyBps / 100} % of the price`],
          ["Time to compute", formatDuration(terms.commitWindow)],
          ["Time to reveal answers", formatDuration(terms.revealWindow)],
          ...(terms.callback === ZERO_ADDRESS
            ? []
            : [["Contract to notify", <AddressName key="callback" address={terms.callback} />] as const]),
          ...(facts === undefined
            ? []
            : [["Program and data", <code key="package">{shortHex(facts.request.packageHash)}</code>] as const]),
        ]}
      />
    </Card>
  );
}
