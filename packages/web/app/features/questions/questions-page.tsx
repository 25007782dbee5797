import type { NamedPerson } from "@quorate/sdk/internal/queries";
import type { ReactNode } from "react";
import { type OwnQuestion, useOwnQuestions } from "../../connection/asker.ts";
import { AddressName, Amount, useSession } from "../../connection/index.ts";
import { useSetting } from "../../data/settings.ts";
import { formatInteger } from "../../lib/format.ts";
import { useChainTime } from "../../market/index.ts";
import { describePerson } from "../../parts/person-words.ts";
import { formatStoredStatement } from "../../parts/statements.ts";
import { routes } from "../../routes.ts";
import { Badge, ButtonLink, Card, ErrorNote, Page, Relative, Wait } from "../../ui/index.ts";
import { useOpenChecks, useReply } from "./check/hooks.ts";
import { describeCheck, type OpenCheck } from "./check/stored.ts";
import { consentSetting } from "./consent-file.ts";
import { Deadline, NoQueryMarket } from "./parts.tsx";
import styles from "./questions.module.css";
import { useAnswer } from "./use-answer.ts";
import { replyBadges, stageBadges } from "./words.ts";

/** The visitor's questions. */
export default function QuestionsPage(): ReactNode {
  const { network, isLocal } = useSession();
  const demo = isLocal ? network.demo : undefined;
  return (
    <Page
      width="narrow"
      title="Questions"
      lead="Get a yes or no about someone's records, with their consent. You never see the records."
    >
      {network.queryMarket === undefined ? (
        <NoQueryMarket />
      ) : (
        <>
          <div className="row">
            <ButtonLink kind="primary" href={routes.ask}>
              Ask a question
            </ButtonLink>
            <ButtonLink href={routes.records}>My records</ButtonLink>
            <ButtonLink kind="quiet" href={routes.consentEmpty}>
              I got a request
            </ButtonLink>
            <ButtonLink kind="quiet" href={routes.check}>
              Check a receipt
            </ButtonLink>
          </div>
          {demo && (
            <Card title="Try it on your own">
              <div className="stack">
                <p>
                  {demo.name} is a made-up person with a payroll record. Ask whether they earn at least{" "}
                  {formatInteger(100_000)} USD, then switch sides and decide for them. It costs only test dollars.
                </p>
                <div className="row">
                  <ButtonLink href={routes.askDemo}>Ask about {demo.name}</ButtonLink>
                </div>
              </div>
            </Card>
          )}
          <Own />
        </>
      )}
    </Page>
  );
}

function Own(): ReactNode {
  const { questions, error } = useOwnQuestions();
  const { data: checks = [] } = useOpenChecks();
  if (questions === undefined) return error ? <ErrorNote error={error} /> : <Wait>Loading your questions</Wait>;
  return (
    <Card isPlain title="Your questions">
      {questions.length + checks.length === 0 ? (
        <p className="soft">You haven't asked anything in this browser yet.</p>
      ) : undefined}
      <ul className={styles.questions}>
        {checks.map((check) => (
          <CheckRow key={check.started.id} check={check} />
        ))}
        {questions.map((question) => (
          <Row key={question.view.queryId} question={question} />
        ))}
      </ul>
    </Card>
  );
}

function Names({
  title,
  about,
}: {
  readonly title: string | undefined;
  readonly about: NamedPerson | undefined;
}): ReactNode {
  return (
    <>
      {title && <span>{title}</span>}
      {about && <span>{describePerson(about)}</span>}
    </>
  );
}

function CheckRow({ check }: { readonly check: OpenCheck }): ReactNode {
  const { started, statement, form } = check;
  const { data: status = "pending" } = useReply(check, { wait: false });
  const { title, tone } = replyBadges[status];
  return (
    <li>
      <div className="row-apart">
        <a href={routes.question(started.id)}>Is it true that {formatStoredStatement(statement)}?</a>
        <Badge tone={tone}>{title}</Badge>
      </div>
      <div className="row soft small">
        <Names {...describeCheck(form)} />
        {status === "pending" && <Deadline at={started.deadline} />}
      </div>
    </li>
  );
}

function Row({ question }: { readonly question: OwnQuestion }): ReactNode {
  const { record, view } = question;
  const now = useChainTime();
  const consent = useSetting(consentSetting(view.queryId));
  const { title, tone } = view.stage === "prepared" && consent.value ? replyBadges.agreed : stageBadges[view.stage];
  const { answer, keyRisk } = useAnswer(view).data ?? {};
  return (
    <li>
      <div className="row-apart">
        <a href={routes.question(view.queryId)}>Is it true that {formatStoredStatement(record.statement)}?</a>
        {answer === undefined ? (
          <Badge tone={tone}>{title}</Badge>
        ) : (
          <Badge tone={answer ? "good" : "bad"}>{answer ? "Yes" : "No"}</Badge>
        )}
      </div>
      <div className="row soft small">
        <Names title={question.title} about={record.about} />
        <AddressName address={view.provider} />
        {view.price === undefined ? undefined : <Amount value={view.price} token={record.offer.token} />}
        <Relative at={Math.floor(view.createdAt / 1000)} now={now} />
        <Deadline at={view.deadline} />
        {keyRisk && <Badge tone="warn">Might be forged</Badge>}
      </div>
    </li>
  );
}
