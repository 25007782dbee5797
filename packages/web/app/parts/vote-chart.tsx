import { visibleText } from "@quorate/core/internal";
import { Check, ChevronLeft, ChevronRight } from "lucide-react";
import { type ReactNode, useState } from "react";
import { formatDecimal } from "../lib/format.ts";
import { Button } from "../ui/index.ts";
import { type DisplayTable, type ElectionResult, getCell, MAX_ROWS } from "./result.ts";
import { roundVotes } from "./round-votes.ts";
import styles from "./vote-chart.module.css";

/** Each candidate's votes against the quota, one round at a time. It opens at the last. */
export default function VoteChart({
  rows,
  rounds,
  elected,
}: ElectionResult & {
  readonly rows: DisplayTable["rows"];
  readonly rounds: NonNullable<DisplayTable["rounds"]>;
}): ReactNode {
  // A preview's rounds change with its settings, so the position counts from the end.
  const [stepsBack, setStepsBack] = useState(0);
  const number = Math.max(1, rounds.length - stepsBack);
  const setNumber = (next: number): void => setStepsBack(rounds.length - next);

  const { field = "", event = "", quota = "0" } = rounds[number - 1] ?? {};
  const shown = rows.slice(0, MAX_ROWS);
  const rounded = roundVotes(
    shown.map((row) => getCell(row, field)),
    quota,
  );

  // All rounds share one scale, so that transfers show.
  const longest = rounds
    .flatMap((round) => [round.quota, ...shown.map((row) => getCell(row, round.field))])
    .reduce((max, votes) => Math.max(max, Number(votes)), 1);
  const toShare = (votes: string): string => `${(100 * Number(votes)) / longest}%`;

  return (
    <figure className="stack-tight" aria-label="Votes by round">
      <div className={styles.round}>
        <p role="status">
          <strong>
            Round {number} of {rounds.length}
          </strong>
          <span className="soft small">{visibleText(event)}</span>
        </p>
        <Button isSmall aria-label="Previous round" isDisabled={number <= 1} onPress={() => setNumber(number - 1)}>
          <ChevronLeft size={16} aria-hidden />
        </Button>
        <Button
          isSmall
          aria-label="Next round"
          isDisabled={number >= rounds.length}
          onPress={() => setNumber(number + 1)}
        >
          <ChevronRight size={16} aria-hidden />
        </Button>
      </div>
      <ul className={styles.bars}>
        {shown.map((row, index) => {
          const name = getCell(row, "name");
          const { rounded: votes, hasQuota } = rounded.totals[index] ?? {};
          // The last seats can be won without the quota.
          const isElected = elected.includes(name) && (hasQuota === true || number === rounds.length);
          return (
            <li key={name} data-elected={isElected}>
              <span>
                {visibleText(name)}
                {isElected && <Check className={styles.check} size={14} role="img" aria-label="Elected" />}
              </span>
              <span className={styles.track}>
                <span className={styles.bar} style={{ width: toShare(getCell(row, field)) }} />
                <span className={styles.quota} style={{ left: toShare(quota) }} />
              </span>
              <span className={styles.votes}>{votes === undefined ? "–" : formatDecimal(votes)}</span>
            </li>
          );
        })}
      </ul>
      <figcaption className="soft small">
        <span>The line is the quota for a seat: {formatDecimal(rounded.quota)} votes.</span>{" "}
        {!rounded.isExact && <span>Votes are rounded. The table has the exact figures.</span>}
      </figcaption>
    </figure>
  );
}
