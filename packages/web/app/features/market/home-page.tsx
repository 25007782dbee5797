import { lazy, type ReactNode, Suspense, useEffect } from "react";
import { Amount, useSession } from "../../connection/index.ts";
import { useUsualCost } from "../../parts/price.ts";
import { programWords } from "../../parts/program-words.ts";
import { useQuestionPrice } from "../../parts/use-question-price.ts";
import { routes } from "../../routes.ts";
import { Card, Wait } from "../../ui/index.ts";
import styles from "./home.module.css";
import { HowItWorks } from "./how-it-works.tsx";
import { JobExample } from "./job-example.tsx";
import { QuestionExample } from "./question-example.tsx";

const MarketNow = lazy(() => import("./market-now.tsx"));

/** The first screen: jobs and questions, each with an example and its price. */
export default function HomePage(): ReactNode {
  const { isLocal, network } = useSession();
  const token = network.tokens[0]?.address;
  const jobPrice = useUsualCost();
  const hasDemo = isLocal && network.demo !== undefined;
  const offer = useQuestionPrice();
  useEffect(() => {
    document.title = "Quorate";
  }, []);
  return (
    <div className={styles.home}>
      <div className="stack-wide">
        <header className={styles.hero}>
          <h1>Get answers that others can check</h1>
          <p>
            Have several providers run your program, or ask a private yes/no question about a person. A contract on the
            blockchain holds your payment until the work is done.
          </p>
        </header>
        <div className={styles.halves}>
          <section aria-labelledby="jobs">
            <h2 id="jobs">Run any program with several providers</h2>
            <p className="soft">
              A provider is a company that runs your program. Those that agree on the result are paid, and the rest of
              your money comes back.
            </p>
            <JobExample />
            <p className="row-apart">
              <span className="soft">
                {token === undefined || jobPrice === undefined ? (
                  "You see the price before you pay."
                ) : (
                  <>
                    About <Amount value={jobPrice} token={token} /> a job
                  </>
                )}
              </span>
              <a href={routes.ownData}>Use my own spreadsheet or script</a>
            </p>
          </section>
          <section aria-labelledby="questions">
            <h2 id="questions">Ask a private yes/no question</h2>
            <p className="soft">
              With the person's consent, their bank or payroll service proves the answer without showing the record.
            </p>
            <QuestionExample />
            <p className="row-apart">
              <span className="soft">
                {offer === undefined ? (
                  "You see the price before you pay."
                ) : (
                  <>
                    <Amount value={offer.price} token={offer.token} /> a question
                  </>
                )}
              </span>
              <a href={routes.askDemo}>{hasDemo ? "Try it on a made-up person" : "Ask a question"}</a>
            </p>
          </section>
        </div>
        <HowItWorks />
        {isLocal ? (
          <p className={styles.aside}>This is a test market. Its test dollars are worth nothing.</p>
        ) : undefined}
      </div>
      <Card isPlain title="Start from a ready program">
        <ul className={styles.programs}>
          {programWords
            .filter(({ isForOthers }) => isForOthers)
            .map(({ name, title, note }) => (
              <li key={name}>
                <a href={routes.program(name)}>
                  <strong>{title}</strong>
                  <span className="soft small">{note}</span>
                </a>
              </li>
            ))}
        </ul>
      </Card>
      <Suspense fallback={<Wait>Loading the figures</Wait>}>
        <MarketNow />
      </Suspense>
    </div>
  );
}
