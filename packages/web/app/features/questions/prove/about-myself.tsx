import type { Statement } from "@quorate/proofs/internal";
import { findOffer, type PreparedQuery, type QueryClient, type SubjectClient } from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { navigate } from "wouter/use-hash-location";
import { useNames } from "../../../connection/index.ts";
import { useQueryClient } from "../../../connection/query-client.ts";
import { type SubjectDomain, useSubjectDomains } from "../../../connection/subject.ts";
import { writeSetting } from "../../../data/settings.ts";
import { Button, ButtonLink, Card, ErrorNote, Note, Select, Wait } from "../../../ui/index.ts";
import { Review } from "../consent/review.tsx";
import { NeedsWallet, Price, useCanSign } from "../parts.tsx";
import { type Returning, returningSetting } from "../returning.ts";
import { Unlock } from "../unlock.tsx";
import { useDataset } from "../use-dataset.ts";

/** Lets a person ask their data provider a question about themselves. */
export default function AboutMyself({
  statement,
  returning,
}: {
  readonly statement: Statement;
  readonly returning: Returning;
}): ReactNode {
  const canSign = useCanSign();
  const { domains, isWaiting } = useSubjectDomains();
  const getName = useNames();
  const [chosen, setChosen] = useState<string>();
  const domain = domains.find(({ provider }) => provider === chosen) ?? domains[0];
  if (domain === undefined) {
    return isWaiting ? (
      <Wait>Connecting to data providers</Wait>
    ) : (
      <Note tone="warn">
        <p>The app doesn't know who has your records. Add the data provider under My records.</p>
      </Note>
    );
  }
  return (
    <>
      {domains.length < 2 ? undefined : (
        <Select
          label="Who has your records?"
          value={domain.provider}
          onChange={setChosen}
          options={domains.map(({ provider, url }) => ({
            id: provider,
            label: getName(provider).name ?? provider,
            note: url,
          }))}
        />
      )}
      <Unlock
        key={domain.provider}
        domain={domain}
        title="Open your records"
        label="Unlock my records"
        words="Unlocking them sends nothing to the site."
        wallet="Connect the wallet that your records are linked to."
      >
        {(subject) =>
          canSign ? (
            <Ask subject={subject} domain={domain} statement={statement} returning={returning} />
          ) : (
            <NeedsWallet>Connect a wallet to pay for the answer.</NeedsWallet>
          )
        }
      </Unlock>
    </>
  );
}

function Ask({
  subject,
  domain,
  statement,
  returning,
}: {
  readonly subject: SubjectClient;
  readonly domain: SubjectDomain;
  readonly statement: Statement;
  readonly returning: Returning;
}): ReactNode {
  const client = useQueryClient();
  const dataset = useDataset(domain.url);
  const [asked, setAsked] = useState<PreparedQuery>();
  const preparing = useMutation({
    mutationFn: async () => {
      // The records may have been linked in another browser.
      if ((await subject.states()).length === 0) await subject.enrol({});
      const [card, [state]] = await Promise.all([subject.card(), subject.states()]);
      const { requestConsent } = await import("../workflow.ts");
      const { queryId, ...prepared } = await requestConsent(client as QueryClient, {
        providerUrl: domain.url,
        card,
        statement,
        // The next page shows the price before anything is paid.
        maxPrice: null,
        person: state?.persons[card.dataset],
        askerName: "yourself",
        label: `For ${new URL(returning.back).host}`,
      });
      await writeSetting(returningSetting(queryId), returning);
      setAsked({ queryId, ...prepared });
    },
  });
  if (asked !== undefined) {
    return (
      <Review
        request={asked.consentRequest}
        subject={subject}
        onConsent={() => navigate(`/questions/${asked.queryId}`)}
        onDecline={() => setAsked(undefined)}
      />
    );
  }
  const offer =
    dataset.data === undefined
      ? undefined
      : findOffer(dataset.data, statement.kind === "scorecard" ? "scorecard" : "sealed-answer");
  return (
    <Card title="Ask about yourself">
      <div className="stack">
        {offer && <Price {...offer} />}
        <div className="row">
          <Button
            kind="primary"
            isDisabled={client === undefined || preparing.isPending}
            onPress={() => preparing.mutate()}
          >
            Show me the answer first
          </Button>
          <ButtonLink href={returning.back}>No, go back</ButtonLink>
          {preparing.isPending ? <Wait>Waiting for the data provider</Wait> : undefined}
        </div>
        <p className="soft small">You don't pay yet, and the site gets nothing yet.</p>
        {preparing.error === null ? undefined : <ErrorNote error={preparing.error} />}
      </div>
    </Card>
  );
}
