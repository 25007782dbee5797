import { type JobFacts, ZERO_ADDRESS } from "@quorate/core/internal";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { type Address, isAddressEqual } from "viem";
import { AddressName, Amount, useProfiles } from "../../../../connection/index.ts";
import { formatDuration, formatPercent, shortHex } from "../../../../lib/format.ts";
import { Term } from "../../../../parts/term.tsx";
import { Card, Facts, Hash, Moment } from "../../../../ui/index.ts";

/** The terms that the requester set. */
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
    <Card isPlain title="Terms">
      <Facts
        rows={[
          ["Job ID", <Hash key="id" value={view.jobId} label="job ID" />],
          ["Requested by", <AddressName key="requester" address={terms.requester} />],
          ...(openedAt === undefined ? [] : [["Started", <Moment key="opened" at={openedAt} />] as const]),
          [
            <Term key="name" of="escrow">
              Held by the contract
            </Term>,
            <Amount key="escrow" value={view.money.escrow} token={terms.token} />,
          ],
          [
            <Term key="name" of="bond">
              Bond per provider
            </Term>,
            <Amount key="bond" value={terms.bond} token={terms.token} />,
          ],
          [
            <Term key="name" of="settle">
              Settlement fee
            </Term>,
            <Amount key="fee" value={terms.carrierFee} token={terms.token} />,
          ],
          [
            <Term key="name" of="no-result-fee">
              No-result fee
            </Term>,
            `${formatPercent(terms.calloutBps / 10_000)} of the price`,
          ],
          [
            <Term key="name" of="spare">
              Standby fee
            </Term>,
            `${formatPercent(terms.standbyBps / 10_000)} of the price`,
          ],
          [
            <Term key="name" of="commitment">
              Time to compute
            </Term>,
            formatDuration(terms.commitWindow),
          ],
          [
            <Term key="name" of="reveal">
              Time to reveal answers
            </Term>,
            formatDuration(terms.revealWindow),
          ],
          ...(facts?.settled === undefined
            ? []
            : [["Settled by", <Settler key="carrier" address={facts.settled.carrier} view={view} />] as const]),
          ...(terms.callback === ZERO_ADDRESS
            ? []
            : [["Contract to notify", <AddressName key="callback" address={terms.callback} />] as const]),
          ...(facts === undefined
            ? []
            : [
                [
                  <Term key="name" of="package">
                    Program and data
                  </Term>,
                  <code key="package">{shortHex(facts.request.packageHash)}</code>,
                ] as const,
              ]),
        ]}
      />
    </Card>
  );
}

/** Who settled a job. An agent's key goes by its provider, if exactly one on the panel lists it. */
function Settler({ address, view }: { readonly address: Address; readonly view: JobView }): ReactNode {
  const { profiles } = useProfiles();
  const [owner, another] = view.panel.filter(({ provider }) =>
    profiles.get(provider.toLowerCase())?.profile.body.agents.some((agent) => isAddressEqual(agent, address)),
  );
  if (owner === undefined || another !== undefined) return <AddressName address={address} />;
  return (
    <>
      <AddressName address={owner.provider} /> <code className="soft small">{shortHex(address)}</code>
    </>
  );
}
