import type { ReactNode } from "react";
import { formatInteger } from "../../../lib/format.ts";
import { Note } from "../../../ui/index.ts";
import { listLines } from "./how-read.ts";
import { quote } from "./mapping-words.ts";
import type { ShownMapping } from "./sheet.ts";

const SHOWN_TEXTS = 5;

/** How an election treats second votes, and the ballots that its organizer should look at. */
export function BallotNotes({
  shown: {
    candidates,
    view: { ballots },
    mapping,
  },
  isEditing = false,
}: {
  readonly shown: ShownMapping;
  readonly isEditing?: boolean;
}): ReactNode {
  if (candidates === undefined) return undefined;

  const {
    firstChoices = [],
    otherTexts = [],
    otherLines = [],
    anonymousLines = [],
    isWeighted = false,
  } = ballots ?? {};
  const firsts = firstChoices.map(({ name, count }) => `${name}: ${formatInteger(count)}`);
  const others = otherTexts.slice(0, SHOWN_TEXTS).map(({ text, count }) => `${quote(text)}: ${formatInteger(count)}`);
  const describeSecondVotes = (): string => {
    if (mapping.unique === undefined)
      return "Every row counts, even a voter's second one. To allow only one vote each, give a column the role “Voter, with one vote”.";
    if (mapping.time === undefined)
      return "If someone votes twice and their ballots differ, both are void. To count their latest one instead, give a column the role “Time of the vote”.";
    return "If someone votes twice, their latest ballot counts.";
  };

  return (
    <>
      {firstChoices.some(({ count }) => count > 0) && <p className="small">{`First choices: ${firsts.join(" · ")}`}</p>}
      {others.length > 0 && <p className="small">{`Commonest other texts: ${others.join(" · ")}`}</p>}
      {!isEditing && mapping.unique === undefined && mapping.ignore.length > 0 && (
        <p className="soft small">Every row counts, even a voter's second one.</p>
      )}
      {isEditing && mapping.ignore.length + Number(mapping.unique !== undefined) > 0 && (
        <p className="soft small">{describeSecondVotes()}</p>
      )}
      {otherLines.length > 0 && (
        <p className="soft small">{`Other text than a candidate or a rank: ${listLines(otherLines)}. That text stays in this browser.`}</p>
      )}
      {anonymousLines.length > 0 && (
        <p className="soft small">{`Counted, although the voter is missing: ${listLines(anonymousLines)}.`}</p>
      )}
      {isWeighted && (
        <Note tone="warn">
          <p>
            Weights can identify voters, and providers see them. Readers see these ballots only if the rules make them
            public, and can't fully verify the count otherwise.
          </p>
        </Note>
      )}
    </>
  );
}
