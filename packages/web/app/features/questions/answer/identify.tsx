import { personOf } from "@quorate/proofs/internal";
import { getTestSecret, TEST_PERSON_NAMES, testPeople } from "@quorate/sdk/internal/checks";
import { type ReactNode, useMemo, useState } from "react";
import { isAddressEqual } from "viem";
import { useSession } from "../../../connection/index.ts";
import { useDomains } from "../../../connection/names.tsx";
import { type SubjectDomain, useSubject, useSubjectDomains } from "../../../connection/subject.ts";
import { Button, ButtonLink, Card, Note, Wait } from "../../../ui/index.ts";
import { Refusal } from "../consent/refusal.tsx";
import { OwnKeyWarning } from "../parts.tsx";
import { AddProvider } from "../records/add-provider.tsx";
import { Unlock } from "../unlock.tsx";
import { Decide, type DecideProps } from "./decide.tsx";

/** Finds the data provider and the person's key, then lets them decide. They can decline until they have signed. */
export default function Identify(props: Omit<DecideProps, "subject" | "onSigned">): ReactNode {
  const [hasSigned, setSigned] = useState(false);
  return (
    <>
      <FindProvider {...props} onSigned={() => setSigned(true)} />
      {hasSigned ? undefined : (
        <div className="row">
          <Button kind="quiet" onPress={props.onDecline}>
            I can't or don't want to answer
          </Button>
        </div>
      )}
    </>
  );
}

function FindProvider(props: Omit<DecideProps, "subject">): ReactNode {
  const { chainId, market, provider } = props.invitation.request;
  const { network } = useSession();
  const { domains, isWaiting } = useSubjectDomains();
  const listed = useDomains().filter(({ info }) => info !== undefined && isAddressEqual(info.provider, provider));
  const [hasOwnKey, setOwnKey] = useState(false);

  const isHere = chainId === network.chainId && network.queryMarket && isAddressEqual(market, network.queryMarket);
  if (!isHere) return <Refusal code="CONSENT_REFUSED_MARKET" />;

  // The link's own URL for the provider is never used: a code that is typed for it would go to the link's author.
  const domain = domains.find((known) => isAddressEqual(known.provider, provider));

  // Servers declare their own address, so a claim only counts if neither another server nor the person disputes it.
  const isUndisputed = listed.length === 1 && listed[0]?.url === domain?.url;
  const page = isUndisputed ? listed[0]?.info?.consentPage?.url : undefined;
  if (page !== undefined && !hasOwnKey) {
    return (
      <Card title="Answer at your data provider">
        <div className="stack">
          <p>
            It has its own page for this. If you use a key here, this app's host could read the key and your record.
          </p>
          <div className="row">
            <ButtonLink kind="primary" href={page + props.invitation.secret}>
              Continue at {new URL(page).host}
            </ButtonLink>
            <Button onPress={() => setOwnKey(true)}>Use my own key here</Button>
          </div>
        </div>
      </Card>
    );
  }

  if (domain !== undefined)
    return (
      <>
        {page === undefined && <OwnKeyWarning />}
        <FindKey {...props} domain={domain} />
      </>
    );
  if (isWaiting) return <Wait>Connecting to the data provider</Wait>;

  return (
    <Card title="Add your data provider">
      <div className="stack">
        <p>This app doesn't know the data provider, or can't reach it. Don't take its details from the asker.</p>
        <AddProvider onAdded={() => {}} />
      </div>
    </Card>
  );
}

function FindKey({ domain, ...props }: Omit<DecideProps, "subject"> & { readonly domain: SubjectDomain }): ReactNode {
  const { dataset, person } = props.invitation.request;
  const { isLocal } = useSession();
  const { createClient } = useSubject(domain, dataset);
  const played = isLocal ? TEST_PERSON_NAMES.find((each) => personOf(testPeople[each]) === person) : undefined;
  const testSubject = useMemo(() => played && createClient(getTestSecret(played)), [played, createClient]);

  if (played && testSubject) {
    const { name } = testPeople[played];
    return (
      <>
        <Note>
          <p>You're playing {name} now. A real person would see this on their own phone.</p>
        </Note>
        <Decide {...props} subject={testSubject} />
      </>
    );
  }

  return (
    <Unlock
      canEnroll
      prefersKey
      domain={domain}
      dataset={dataset}
      title="Open your record"
      label="Show me"
      words="You see the answer first, and it costs you nothing. The asker gets nothing until you agree."
      wallet="Connect the wallet that your records are linked to."
    >
      {(subject) => <Decide {...props} subject={subject} />}
    </Unlock>
  );
}
