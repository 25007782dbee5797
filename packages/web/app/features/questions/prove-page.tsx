import { FatalError, fromLinkPart } from "@quorate/core/internal";
import { getChallengeAddress } from "@quorate/proofs/internal";
import { parseReceiptRequest, type ReceiptRequest } from "@quorate/sdk/internal/queries";
import { lazy, type ReactNode, Suspense, useMemo } from "react";
import { useParams } from "wouter";
import { useSession } from "../../connection/index.ts";
import { formatStatement } from "../../parts/statements.ts";
import { routes } from "../../routes.ts";
import { ButtonLink, ErrorNote, Facts, Note, Page } from "../../ui/index.ts";
import { NoQueryMarket, QuestionText } from "./parts.tsx";
import { useReturnAddress } from "./use-return-address.ts";

const AboutMyself = lazy(() => import("./prove/about-myself.tsx"));

/** A site wants to know something about the visitor, who asks about themselves and takes the receipt there. */
export default function ProvePage(): ReactNode {
  const { network } = useSession();
  const { wish: part = "" } = useParams<{ wish: string }>();
  const { back, problem } = useReturnAddress();
  const read = useMemo(() => {
    if (back === undefined) return;
    try {
      return { wish: parseReceiptRequest(readPart(part), back) };
    } catch (error) {
      return { error };
    }
  }, [part, back]);

  const renderContent = (): ReactNode => {
    if (network.queryMarket === undefined) return <NoQueryMarket />;

    if (back === undefined || read === undefined)
      return (
        <ErrorNote
          error={
            new FatalError(
              "LINK_INVALID",
              problem ?? "The link doesn't say where you return to. Ask the site for another one.",
            )
          }
        />
      );

    if (read.wish === undefined)
      return (
        <ErrorNote error={read.error}>
          <ButtonLink isSmall href={back}>
            Go back to {new URL(back).host}
          </ButtonLink>
        </ErrorNote>
      );

    return <RequestedProof wish={read.wish} back={back} />;
  };

  return (
    <Page
      width="narrow"
      title="A site wants to know something about you"
      lead="See the answer first, then decide if the site gets it. It only gets this answer, not your records."
    >
      {renderContent()}
    </Page>
  );
}

function readPart(part: string): unknown {
  try {
    return fromLinkPart(part);
  } catch {
    return undefined;
  }
}

function RequestedProof({ wish, back }: { readonly wish: ReceiptRequest; readonly back: string }): ReactNode {
  // A question is about the day on which it is asked.
  const statement = useMemo(() => ({ ...wish.statement, asOf: Math.floor(Date.now() / 1_000) }), [wish]);
  return (
    <>
      <QuestionText>{formatStatement(statement)}</QuestionText>
      <Facts
        rows={[
          ["Wanted by", new URL(back).host],
          ["Takes you back to", <code key="b">{back}</code>],
        ]}
      />
      {wish.challenge === undefined || getChallengeAddress(wish.challenge) !== undefined ? undefined : (
        <Note tone="warn">
          <p>
            This site doesn't confirm the page that you return to. Continue only if you came here from{" "}
            {new URL(back).host} yourself, and not by a link that someone sent you.
          </p>
        </Note>
      )}
      <Suspense>
        <AboutMyself statement={statement} returning={{ back, challenge: wish.challenge }} />
      </Suspense>
      <p className="soft small">
        Are your records somewhere else, or not linked to your wallet yet? Start at{" "}
        <a href={routes.records}>My records</a>, then open the site's link again.
      </p>
    </>
  );
}
