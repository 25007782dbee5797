import { MessageCircleQuestionMark, SearchCheck } from "lucide-react";
import { lazy, type ReactNode, Suspense, useEffect, useMemo } from "react";
import { Amount, useProfiles, useSession } from "../../connection/index.ts";
import { askingPrices, usualCost } from "../../parts/price.ts";
import { programWords } from "../../parts/program-words.ts";
import { routes } from "../../routes.ts";
import { ButtonLink, Wait } from "../../ui/index.ts";
import { Example } from "./example.tsx";
import styles from "./market.module.css";

const MarketNow = lazy(() => import("./market-now.tsx"));

/** The first screen: what this is, from what price, and an example that runs at once. */
export default function HomePage(): ReactNode {
  useEffect(() => {
    document.title = "Quorate";
  }, []);
  return (
    <div className={styles.home}>
      <div className={styles.hero}>
        <header className="stack">
          <h1 className={styles.claim}>Get results that others can believe</h1>
          <p className={styles.lead}>
            Bring a spreadsheet. Quorate has three providers run the same program on it, each on its own, and you pay
            for the answer they agree on.
          </p>
          <Price />
          <div className="row">
            <ButtonLink kind="primary" href={routes.ownData}>
              Use my own spreadsheet
            </ButtonLink>
          </div>
        </header>
        <Example />
      </div>
      <section className="stack" aria-labelledby="uses">
        <h2 id="uses">What do you need to prove?</h2>
        <ul className={styles.ways}>
          {programWords
            .filter(({ isForOthers }) => isForOthers)
            .map(({ name, title, note }) => (
              <li key={name}>
                <Way href={routes.program(name)} title={title}>
                  {note}
                </Way>
              </li>
            ))}
        </ul>
        <ul className={styles.others}>
          <li>
            <Way
              href={routes.questions}
              title="Ask about a person"
              icon={<MessageCircleQuestionMark size={22} aria-hidden />}
            >
              “Do they earn at least 100,000?” You get a proven yes or no, if they agree, and never see the record.
            </Way>
          </li>
          <li>
            <Way href={routes.check} title="Check a result" icon={<SearchCheck size={22} aria-hidden />}>
              Did someone show you a result or a receipt? See for yourself whether it's true.
            </Way>
          </li>
        </ul>
      </section>
      <Suspense fallback={<Wait>Loading the figures</Wait>}>
        <MarketNow />
      </Suspense>
    </div>
  );
}

/** What three providers ask right now. */
function Price(): ReactNode {
  const { network, isLocal } = useSession();
  const { profiles } = useProfiles();
  const [token] = network.tokens;
  const cost = useMemo(
    () =>
      token &&
      usualCost(askingPrices(profiles.values(), { name: "quickjs" }, token.address, Date.now() / 1_000), token.address),
    [profiles, token],
  );
  return (
    <p className={styles.price}>
      {cost === undefined || token === undefined ? (
        "You see the price before you pay."
      ) : (
        <>
          Usually{" "}
          <strong>
            <Amount value={cost} token={token.address} />
          </strong>{" "}
          for all three.{isLocal ? " These are test dollars, worth nothing." : ""}
        </>
      )}{" "}
      Trying it here is free.
    </p>
  );
}

function Way({
  href,
  icon,
  title,
  children,
}: {
  readonly href: string;
  readonly icon?: ReactNode;
  readonly title: string;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <a className={styles.way} href={href}>
      {icon}
      <span className={styles.wayTitle}>{title}</span>
      <span className="soft small">{children}</span>
    </a>
  );
}
