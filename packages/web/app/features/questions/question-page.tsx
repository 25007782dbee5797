import { type ReactNode, useEffect } from "react";
import { type Hex, isHex } from "viem";
import { useParams } from "wouter";
import { type OwnQuestion, useOwnQuestion } from "../../connection/asker.ts";
import { useSession } from "../../connection/index.ts";
import { useSetting } from "../../data/settings.ts";
import { useNews } from "../../parts/use-news.tsx";
import { routes } from "../../routes.ts";
import { Badge, ButtonLink, Card, Empty, ErrorNote, Page, Stepper, Wait, WithDates } from "../../ui/index.ts";
import { consentSetting } from "./consent-file.ts";
import { NoQueryMarket } from "./parts.tsx";
import { About } from "./question/about.tsx";
import { Again } from "./question/again.tsx";
import { Answered } from "./question/answered.tsx";
import { Consent } from "./question/consent.tsx";
import { Pay } from "./question/pay.tsx";
import { Proving } from "./question/proving.tsx";
import { Expired, Overdue } from "./question/refund.tsx";
import { SendAgain } from "./question/send-again.tsx";
import styles from "./questions.module.css";
import { questionSteps, stageWords } from "./words.ts";

/** One question of the visitor: from the request for consent to the receipt. */
export default function QuestionPage(): ReactNode {
  const { id = "" } = useParams<{ id: string }>();
  const { network } = useSession();
  const isId = isHex(id) && id.length === 66;
  if (network.queryMarket === undefined || !isId)
    return <Frame>{network.queryMarket === undefined ? <NoQueryMarket /> : <Unknown />}</Frame>;
  return <Loaded key={id} queryId={id.toLowerCase() as Hex} />;
}

function Frame({ question, children }: { readonly question?: OwnQuestion; readonly children: ReactNode }): ReactNode {
  const title = question?.record.label || "Your question";
  const stage = question?.view.stage;
  const ending = stage === "answered" ? "done" : stage === "overdue" || stage === "expired" ? "failed" : undefined;
  const news = useNews(title, stage === "asking" || stage === "pending" ? "running" : ending);
  return (
    <Page
      title={title}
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

function Question({ question: { record, view } }: { readonly question: OwnQuestion }): ReactNode {
  const { title, tone, next } = stageWords(view.stage);
  const consent = useSetting<unknown>(consentSetting(record.queryId));
  const hasAgreed = view.stage === "prepared" && consent.value !== undefined;
  // On a phone, the button that pays is a screen below the answer.
  const isPaid = view.stage === "pending" || view.stage === "answered";
  useEffect(() => {
    if (isPaid) scrollTo({ top: 0 });
  }, [isPaid]);
  return (
    <>
      <Card>
        <div className="stack">
          <div className="row-apart">
            <p className={styles.sentence}>
              <WithDates>{`Is it true that ${view.statement}?`}</WithDates>
            </p>
            {hasAgreed ? undefined : <Badge tone={tone}>{title}</Badge>}
          </div>
          <Stepper label="Steps of this question" steps={questionSteps(hasAgreed ? { stage: "sent" } : view)} />
          {hasAgreed ? undefined : <p className="soft">{next}</p>}
        </div>
      </Card>
      <Stage record={record} view={view} />
      <About record={record} view={view} />
    </>
  );
}

function Stage({ record, view }: OwnQuestion): ReactNode {
  switch (view.stage) {
    case "prepared":
      return <Consent record={record} view={view} />;
    case "sent":
      return <SendAgain record={record} />;
    case "quoted":
    case "asking":
      return <Pay record={record} view={view} />;
    case "pending":
      return <Proving record={record} view={view} />;
    case "overdue":
      return <Overdue record={record} view={view} />;
    case "answered":
      return <Answered record={record} view={view} />;
    case "expired":
      return <Expired record={record} view={view} />;
    case "refused":
    case "lapsed":
      return <Again record={record} />;
    default:
      return view.stage satisfies never;
  }
}
