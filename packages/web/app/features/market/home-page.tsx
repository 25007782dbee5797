import { lazy, type ReactNode, Suspense, useEffect, useMemo } from "react";
import { Amount, useProfiles, useSession } from "../../connection/index.ts";
import { askingPrices, usualCost } from "../../parts/price.ts";
import { programWords } from "../../parts/program-words.ts";
import { routes } from "../../routes.ts";
import { Card, Wait } from "../../ui/index.ts";
import { DrawExample } from "./draw-example.tsx";
import styles from "./home.module.css";
import { HowItWorks } from "./how-it-works.tsx";
import { QuestionExample } from "./question-example.tsx";

const MarketNow = lazy(() => import("./market-now.tsx"));

/** The first screen: jobs and questions, each with an example and its price. */
export default function HomePage(): ReactNode {
  const { isLocal } = useSession();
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
              A provider is a company that runs your program. Those that agree are paid, and you get the rest back.
            </p>
            <DrawExample />
            <p className="row-apart">
              <JobPrice />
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
              <QuestionPrice />
              <a href={routes.questions}>Ask about a person</a>
            </p>
          </section>
        </div>
        <HowItWorks />
        {isLocal ? <p className={styles.aside}>This is a test market. Its test dollars are worth nothing.</p> : undefined}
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

function JobPrice(): ReactNode {
  const [token] = useSession().network.tokens;
  const { profiles } = useProfiles();
  const cost = useMemo(
    () =>
      token &&
      usualCost(askingPrices(profiles.values(), { name: "quickjs" }, token.address, Date.now() / 1_000), token.address),
    [profiles, token],
  );
  if (cost === undefined || token === undefined) return <span className="soft">You see the price before you pay.</span>;
  return (
    <span className="soft">
      About <Amount value={cost} token={token.address} /> a job
    </span>
  );
}

function QuestionPrice(): ReactNode {
  return <span className="soft">You see the price before you pay.</span>;
}
