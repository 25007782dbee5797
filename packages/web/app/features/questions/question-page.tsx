import type { ConsentFile, NamedPerson } from "@quorate/sdk/internal/queries";
import { lazy, type ReactNode, Suspense, useEffect } from "react";
import { type Hex, isHex } from "viem";
import { Redirect, useParams } from "wouter";
import { type OwnQuestion, useOwnQuestion } from "../../connection/asker.ts";
import { useSession } from "../../connection/index.ts";
import { useSetting } from "../../data/settings.ts";
import { describePerson } from "../../parts/person-words.ts";
import { formatStoredStatement } from "../../parts/statements.ts";
import { useNews } from "../../parts/use-news.tsx";
import { routes } from "../../routes.ts";
import { ButtonLink, Empty, ErrorNote, Page, Stepper, Wait } from "../../ui/index.ts";
import { checkSetting, describeCheck, type OwnCheck } from "./check/stored.ts";
import { consentSetting } from "./consent-file.ts";
import { NoQueryMarket, QuestionText, UnknownProvider } from "./parts.tsx";
import { About } from "./question/about.tsx";
import { Answered } from "./question/answered.tsx";
import { Pay } from "./question/pay.tsx";
import { Proving } from "./question/proving.tsx";
import { Overdue, Unanswered } from "./question/refund.tsx";
import { questionSteps } from "./words.ts";

const Waiting = lazy(() => import("./check/waiting.tsx"));
const Consent = lazy(() => import("./question/consent.tsx"));

/** One question of the visitor: from the request for consent to the receipt. */
export default function QuestionPage(): ReactNode {
  const { id = "" } = useParams<{ id: string }>();
  const { network } = useSession();
  if (network.queryMarket === undefined)
    return (
      <Frame>
        <NoQueryMarket />
      </Frame>
    );

  const isQueryId = isHex(id) && id.length === 66;
  return isQueryId ? <Loaded key={id} queryId={id.toLowerCase() as Hex} /> : <Check key={id} id={id} />;
}

function Frame({
  question,
  title: ownTitle = question?.title,
  about = question?.record.about,
  children,
}: {
  readonly question?: OwnQuestion;
  readonly title?: string | undefined;
  readonly about?: NamedPerson | undefined;
  readonly children: ReactNode;
}): ReactNode {
  const title = ownTitle || (about === undefined ? "Your question" : `About ${about.name}`);
  const stage = question?.view.stage;
  const failure = stage === "overdue" || stage === "expired" ? "failed" : undefined;
  const ending = stage === "answered" ? "done" : failure;
  const news = useNews(title, stage === "asking" || stage === "pending" ? "running" : ending);
  return (
    <Page
      width="narrow"
      title={title}
      lead={ownTitle && about ? describePerson(about) : undefined}
      tab={news.tab}
      actions={
        <>
          {news.button}
          <ButtonLink isSmall kind="quiet" href={routes.questions}>
            All questions
          </ButtonLink>
        </>
      }
    >
      {children}
    </Page>
  );
}

function Unknown(): ReactNode {
  return (
    <Empty>
      <p>
        This question isn't in this browser. You can only open it where you asked it, because the key to the answer is
        there.
      </p>
      <ButtonLink href={routes.questions}>Your questions</ButtonLink>
    </Empty>
  );
}

function Check({ id }: { readonly id: string }): ReactNode {
  const { networkKey } = useSession();
  const { value: check, isLoaded } = useSetting<OwnCheck>(checkSetting(networkKey, id));
  if (check === undefined) return <Frame>{isLoaded ? <Unknown /> : <Wait>Loading the question</Wait>}</Frame>;
  if ("queryId" in check) return <Redirect to={`/questions/${check.queryId}`} replace />;

  return (
    <Frame {...describeCheck(check.form)}>
      <Suspense>
        <Waiting check={check} />
      </Suspense>
    </Frame>
  );
}

function Loaded({ queryId }: { readonly queryId: Hex }): ReactNode {
  const { question, isLoaded, error } = useOwnQuestion(queryId);
  if (question === undefined) {
    if (error !== null && error !== undefined)
      return (
        <Frame>
          <ErrorNote error={error} />
        </Frame>
      );
    return <Frame>{isLoaded ? <Unknown /> : <Wait>Loading the question</Wait>}</Frame>;
  }
  return (
    <Frame question={question}>
      <Question question={question} />
    </Frame>
  );
}

function Question({ question }: { readonly question: OwnQuestion }): ReactNode {
  const { record, view } = question;
  const consent = useSetting<ConsentFile>(consentSetting(record.queryId));
  const hasAgreed = view.stage === "prepared" && consent.value !== undefined;
  const statement = formatStoredStatement(record.statement) ?? view.statement;
  // On a phone, the next step starts a screen above the button that was pressed.
  const isPaid = view.stage === "pending" || view.stage === "answered";
  useEffect(() => {
    if (hasAgreed || isPaid) scrollTo({ top: 0 });
  }, [hasAgreed, isPaid]);
  return (
    <>
      {view.stage === "answered" ? undefined : (
        <>
          <QuestionText>{statement}</QuestionText>
          <Stepper label="Steps of this question" steps={questionSteps(hasAgreed ? { stage: "sent" } : view)} />
        </>
      )}
      <UnknownProvider providerUrl={record.providerUrl} provider={record.provider} />
      {consent.isLoaded ? <Stage {...question} statement={statement} consent={consent.value} /> : undefined}
      <About {...question} />
    </>
  );
}

function Stage({
  statement,
  consent,
  ...question
}: OwnQuestion & { readonly statement: string; readonly consent: ConsentFile | undefined }): ReactNode {
  const { stage } = question.view;
  switch (stage) {
    // One press goes through these four, so `Pay` has to stay mounted.
    case "prepared":
    case "sent":
    case "quoted":
    case "asking":
      return stage === "prepared" && !consent ? (
        <Suspense>
          <Consent {...question} />
        </Suspense>
      ) : (
        <Pay {...question} consent={consent} />
      );
    case "pending":
      return <Proving {...question} />;
    case "overdue":
      return <Overdue {...question} />;
    case "answered":
      return <Answered {...question} statement={statement} />;
    case "expired":
    case "refused":
    case "lapsed":
      return <Unanswered {...question} />;
    default:
      return stage satisfies never;
  }
}
