import { type ConsentRequest, consentRequestToJson, queryOfQuestion } from "@quorate/proofs/internal";
import { type ConsentFile, receiveRequest } from "@quorate/sdk/internal/queries";
import { isHandoverSecret } from "@quorate/wire/internal";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { isAddressEqual, numberToHex } from "viem";
import { useParams } from "wouter";
import { useDemo } from "../../connection/demo.ts";
import { useSession } from "../../connection/index.ts";
import { useSubjectDomains } from "../../connection/subject.ts";
import { useSetting } from "../../data/settings.ts";
import { toLinkPart } from "../../lib/share.ts";
import { formatStatement } from "../../parts/statements.ts";
import { routes } from "../../routes.ts";
import { Button, ButtonLink, ErrorNote, Note, Page, Wait } from "../../ui/index.ts";
import { Paste } from "./consent/paste.tsx";
import { Question } from "./consent/question.tsx";
import { readRequest } from "./consent/read-request.ts";
import { Refusal } from "./consent/refusal.tsx";
import { Review } from "./consent/review.tsx";
import { consentSetting } from "./consent-file.ts";
import { AsDemoPerson } from "./demo/as-demo-person.tsx";
import { NoQueryMarket, OwnKeyWarning } from "./parts.tsx";
import { Unlock } from "./unlock.tsx";
import { useReturnAddress } from "./use-return-address.ts";

const Given = lazy(() => import("./consent/given.tsx"));

/** The timeout for fetching a short link's content from the relays. */
const FETCH_TIMEOUT_MS = 15_000;

/** The consent page: it shows what the asker would learn, and lets the person agree or decline. */
export default function ConsentPage(): ReactNode {
  const { request: part } = useParams<{ request?: string }>();
  const { network } = useSession();

  const renderContent = (): ReactNode => {
    if (network.queryMarket === undefined) return <NoQueryMarket />;

    if (part === undefined) return <Paste />;

    if (isHandoverSecret(part)) return <Fetched key={part} secret={part} />;

    return <Shown key={part} part={part} />;
  };

  return (
    <Page
      width="narrow"
      title="Someone's asking about you"
      lead="They get an answer only if you agree. See what they'd learn, then decide."
    >
      {renderContent()}
    </Page>
  );
}

/** Fetches a consent request from the relays, and decrypts it with the key in the link. */
function Fetched({ secret }: { readonly secret: string }): ReactNode {
  const { relays, networkKey } = useSession();
  const request = useQuery({
    queryKey: ["handed-request", networkKey, secret],
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: ({ signal }) =>
      receiveRequest(secret, { relays, signal: AbortSignal.any([signal, AbortSignal.timeout(FETCH_TIMEOUT_MS)]) }),
  });
  if (request.error !== null) return <ErrorNote error={request.error} onRetry={() => void request.refetch()} />;
  if (request.data === undefined) return <Wait>Loading the question</Wait>;
  return <Shown part={toLinkPart(consentRequestToJson(request.data))} secret={secret} />;
}

function Shown({ part, secret }: { readonly part: string; readonly secret?: string }): ReactNode {
  const read = useMemo(() => {
    try {
      const request = readRequest(part);
      return { request, statement: formatStatement(request.statement), query: queryOfQuestion(request) };
    } catch (error) {
      return { error };
    }
  }, [part]);
  if (read.request === undefined) {
    return (
      <ErrorNote error={read.error}>
        <ButtonLink isSmall href={routes.consentEmpty}>
          Open another request
        </ButtonLink>
      </ErrorNote>
    );
  }
  return <Request request={read.request} statement={read.statement} query={read.query} secret={secret} />;
}

function Request({
  request,
  statement,
  query,
  secret,
}: {
  readonly request: ConsentRequest;
  readonly statement: string;
  readonly query: bigint;
  /** The secret of the request's short link, if it has one. */
  readonly secret: string | undefined;
}): ReactNode {
  const queryId = numberToHex(query, { size: 32 });
  const { network } = useSession();
  const { domains, isWaiting } = useSubjectDomains();
  const given = useSetting<ConsentFile>(consentSetting(queryId));
  const [hasDeclined, setDeclined] = useState(false);
  const { back, problem } = useReturnAddress(request.askerName);
  const demo = useDemo();
  const domain = domains.find(({ provider }) => isAddressEqual(provider, request.provider));
  const isHere =
    request.chainId === network.chainId &&
    network.queryMarket !== undefined &&
    isAddressEqual(request.market, network.queryMarket);

  const renderDecision = (): ReactNode => {
    if (!isHere) return <Refusal code="CONSENT_REFUSED_MARKET" />;

    if (given.value !== undefined)
      return (
        <Suspense>
          <Given file={given.value} back={back} secret={secret} />
        </Suspense>
      );

    if (hasDeclined)
      return (
        <Note tone="good">
          <p>
            <strong>You said no.</strong> Nothing was signed or sent, and they aren't told. You can open this link again
            if you change your mind.
          </p>
          <div className="row">
            <Button isSmall onPress={() => setDeclined(false)}>
              Look again
            </Button>
            {back === undefined ? undefined : (
              <ButtonLink isSmall href={back}>
                Go back to {new URL(back).host}
              </ButtonLink>
            )}
          </div>
        </Note>
      );

    if (domain === undefined && isWaiting) return <Wait>Connecting to the data provider</Wait>;

    if (domain === undefined)
      return (
        <Note tone="warn">
          <p>
            <strong>You haven't used this data provider here before.</strong> The request gives its address as{" "}
            <code>{request.providerUrl}</code>, but anyone can write a request, so the app doesn't follow it. Add the
            data provider under My records with details you trust, then open this link again.
          </p>
          <ButtonLink isSmall href={routes.records}>
            My records
          </ButtonLink>
        </Note>
      );

    if (demo?.isAbout(request.subjectKey) === true)
      return (
        <AsDemoPerson demo={demo}>
          {(subject) => <Review request={request} subject={subject} onDecline={() => setDeclined(true)} />}
        </AsDemoPerson>
      );

    return (
      <>
        <OwnKeyWarning />
        <Unlock
          domain={domain}
          dataset={request.dataset}
          title="What they'd learn"
          label="Show me"
          words="Open your record to see what the answer would be. You aren't agreeing to anything yet, and nothing is sent."
          wallet="Connect the wallet that your records are linked to."
          actions={<Button onPress={() => setDeclined(true)}>Decline</Button>}
        >
          {(subject) => <Review request={request} subject={subject} onDecline={() => setDeclined(true)} />}
        </Unlock>
      </>
    );
  };

  return (
    <>
      <Question request={request} statement={statement} back={back} problem={problem} />
      {renderDecision()}
    </>
  );
}
