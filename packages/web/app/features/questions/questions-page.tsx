import type { ReactNode } from "react";
import { type OwnQuestion, useOwnQuestions } from "../../connection/asker.ts";
import { useDemo } from "../../connection/demo.ts";
import { AddressName, Amount, useSession } from "../../connection/index.ts";
import { useChainTime, useMarketIs } from "../../market/index.ts";
import { routes } from "../../routes.ts";
import { Badge, ButtonLink, Card, Countdown, Empty, ErrorNote, Page, Relative, Wait } from "../../ui/index.ts";
import { TryAlone } from "./demo/try-alone.tsx";
import { NoQueryMarket } from "./parts.tsx";
import styles from "./questions.module.css";
import { useAnswer } from "./use-answer.ts";
import { stageWords } from "./words.ts";

/** The visitor's questions. */
export default function QuestionsPage(): ReactNode {
  const { network } = useSession();
  const demo = useDemo();
  return (
    <Page
      title="Questions"
      lead="Ask a yes/no question about someone's records, such as “do they earn at least 100,000?”. If they agree, you get the answer with a proof. You never see the record."
      actions={
        network.queryMarket === undefined ? undefined : (
          <ButtonLink kind="primary" href={routes.ask}>
            Ask a question
          </ButtonLink>
        )
      }
    >
      {network.queryMarket === undefined ? (
        <NoQueryMarket />
      ) : (
        <>
          <Own />
          {demo === undefined ? undefined : <TryAlone demo={demo} />}
          <div className="grid-2">
            <Card title="Is someone asking about you?">
              <div className="stack">
                <p className="soft">See your records and who has asked about them. You decide on every question.</p>
                <div className="row">
                  <ButtonLink href={routes.records}>My records</ButtonLink>
                  <ButtonLink kind="quiet" href={routes.consentEmpty}>
                    I got a request
                  </ButtonLink>
                </div>
              </div>
            </Card>
            <Card title="Did someone show you an answer?">
              <div className="stack">
                <p className="soft">Their receipt proves it. Check it here. You don't need a wallet.</p>
                <div className="row">
                  <ButtonLink href={routes.check}>Check a proof</ButtonLink>
                </div>
              </div>
            </Card>
          </div>
        </>
      )}
    </Page>
  );
}

function Own(): ReactNode {
  const { questions, error } = useOwnQuestions();
  const hasHead = useMarketIs(({ head }) => head !== undefined);
  if (questions === undefined) {
    if (error !== null && error !== undefined) return <ErrorNote error={error} />;
    return <Wait>{hasHead ? "Loading your questions" : "Connecting to the chain"}</Wait>;
  }
  return (
    <Card title="Your questions">
      {questions.length === 0 ? (
        <Empty>
          <p>You haven't asked anything in this browser yet.</p>
        </Empty>
      ) : (
        <ul className={styles.questions}>
          {questions.map((question) => (
            <Row key={question.view.queryId} question={question} />
          ))}
        </ul>
      )}
    </Card>
  );
}

function Row({ question: { record, view } }: { readonly question: OwnQuestion }): ReactNode {
  const now = useChainTime();
  const { title, tone } = stageWords(view.stage);
  const answer = useAnswer(view).data?.answer;
  return (
    <li>
      <div className="row-apart">
        <a href={routes.question(view.queryId)}>Is it true that {view.statement}?</a>
        {answer === undefined ? (
          <Badge tone={tone}>{title}</Badge>
        ) : (
          <Badge tone={answer ? "good" : "bad"}>{answer ? "Yes" : "No"}</Badge>
        )}
      </div>
      <div className="row soft small">
        {view.label === undefined ? undefined : <strong>{view.label}</strong>}
        <AddressName address={view.provider} />
        {view.price === undefined ? undefined : <Amount value={view.price} token={record.offer.token} />}
        <Relative at={Math.floor(view.createdAt / 1000)} now={now} />
        {view.deadline === undefined ? undefined : <Countdown until={view.deadline} now={now} over="time's up" />}
      </div>
    </li>
  );
}
