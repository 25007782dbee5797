import { visibleText } from "@quorate/core";
import { ChevronLeft, ChevronRight } from "lucide-react";
import { type ReactNode, useState } from "react";
import { formatDecimal } from "../lib/format.ts";
import { Button } from "../ui/index.ts";
import { type DisplayTable, getCell, MAX_ROWS } from "./result.ts";
import styles from "./vote-chart.module.css";

/** Each candidate's votes against the quota, one round at a time. It opens at the last. */
export default function VoteChart({
  rows,
  rounds,
}: {
  readonly rows: DisplayTable["rows"];
  readonly rounds: NonNullable<DisplayTable["rounds"]>;
}): ReactNode {
  const [number, setNumber] = useState(rounds.length);
  const { field = "", event = "", quota = "0" } = rounds[number - 1] ?? {};
  const shown = rows.slice(0, MAX_ROWS);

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
          <span className="soft small" lang="en">
            {visibleText(event)}
          </span>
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
        {shown.map((row) => {
          const votes = getCell(row, field);
          return (
            <li key={row.name} data-elected={Number(votes) >= Number(quota)}>
              <span>{visibleText(getCell(row, "name"))}</span>
              <span className={styles.track}>
                <span className={styles.bar} style={{ width: toShare(votes) }} />
                <span className={styles.quota} style={{ left: toShare(quota) }} />
              </span>
              <span className={styles.votes}>{votes === "" ? "–" : formatVotes(votes)}</span>
            </li>
          );
        })}
      </ul>
      <figcaption className="soft small">The line is the quota for a seat: {formatVotes(quota)} votes.</figcaption>
    </figure>
  );
}

/** The table has all decimals. Rounding here could show a loser as having reached the quota. */
function formatVotes(votes: string): string {
  const cut = Math.floor(Number(`${votes}e2`)) / 100;
  return `${cut < Number(votes) ? ">\u00a0" : ""}${formatDecimal(String(cut))}`;
}
