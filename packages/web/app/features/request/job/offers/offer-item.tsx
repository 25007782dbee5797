import type { JobRecord } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import { isAddressEqual } from "viem";
import {
  AddressName,
  Amount,
  type useJobTrust,
  useNames,
  useProfiles,
  useToken,
} from "../../../../connection/index.ts";
import { formatAmount, shortHex } from "../../../../lib/format.ts";
import { Badge, Button, Countdown, Disclosure, ErrorNote, Facts } from "../../../../ui/index.ts";
import { PublicHistory } from "../../companies/public-history.tsx";
import styles from "../job.module.css";
import { reasonInUnits, roleWords, sentence } from "../words.ts";
import type { OfferRow } from "./offers.ts";

/** One offer: by whom, for how much, what went wrong with them, and whether they are chosen. */
export function OfferItem({
  row,
  record,
  now,
  trust,
}: {
  readonly row: OfferRow;
  readonly record: JobRecord;
  readonly now: number | undefined;
  readonly trust: ReturnType<typeof useJobTrust>;
}): ReactNode {
  const { received, judgement, role, reasons } = row;
  const { offer, facts } = received;
  const { request } = record;
  const { profiles } = useProfiles();
  const name = useNames()(offer.provider).name ?? shortHex(offer.provider);
  const unit = useToken(request.token);
  const [failure, setFailure] = useState<unknown>();
  const isChosen = judgement.onAllowList;
  const organization = profiles.get(offer.provider.toLowerCase())?.profile.body.name;
  const choose = (): void => {
    setFailure(undefined);
    const others = trust.policy.allow.filter(({ provider }) => !isAddressEqual(provider, offer.provider));
    const next = isChosen ? others : [...others, { provider: offer.provider, organization }];
    trust
      .choose(next.map((entry) => ({ provider: entry.provider, organization: entry.organization })))
      .catch(setFailure);
  };
  return (
    <article className={styles.offer} aria-label={`Offer of ${name}`}>
      <div className={styles.offerHead}>
        <div className="stack-tight">
          <span className="row">
            <strong>
              <AddressName address={offer.provider} />
            </strong>
            {facts.onProbation ? <Badge tone="bad">on probation</Badge> : undefined}
            {role === "spare" ? <Badge>spare</Badge> : undefined}
          </span>
          <PublicHistory provider={offer.provider} />
        </div>
        <strong>
          <Amount value={offer.price} token={request.token} />
        </strong>
        <Button isSmall kind={isChosen ? "quiet" : "secondary"} isDisabled={!trust.isLoaded} onPress={choose}>
          {isChosen ? `Take ${name} out` : `Choose ${name}`}
        </Button>
      </div>
      {isChosen && role === undefined ? (
        <p className="soft small">
          Chosen, but not needed or not able:{" "}
          {reasons.map((reason) => sentence(reasonInUnits(reason, (amount) => formatAmount(amount, unit)))).join(" ")}
        </p>
      ) : undefined}
      <Disclosure title="Details">
        <Facts
          rows={[
            [
              "Can lose",
              <span key="bond">
                <Amount value={request.bond} token={request.token} />, and has{" "}
                <Amount value={facts.free} token={request.token} />
              </span>,
            ],
            ["Would be", roleWords(offer.roles)],
            ["Offer valid", <Countdown key="stands" until={offer.expiry} now={now} over="no longer" />],
          ]}
        />
      </Disclosure>
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
    </article>
  );
}
