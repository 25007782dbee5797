import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import { listLines } from "./how-read.ts";
import type { ShownMapping } from "./sheet.ts";

/** How an election treats second votes, and the ballots that its organizer should look at. */
export function BallotNotes({
  shown: { candidates, ballots, mapping },
  isEditing = false,
}: {
  readonly shown: ShownMapping;
  readonly isEditing?: boolean;
}): ReactNode {
  if (candidates === undefined) return undefined;

  const { otherLines = [], anonymousLines = [], isWeighted = false } = ballots ?? {};
  const describeSecondVotes = (): string => {
    if (mapping.unique === undefined)
      return "Every row counts, even a voter's second one. To allow only one vote each, give a column the role “Voter, with one vote”.";
    if (mapping.time === undefined)
      return "If someone votes twice and their ballots differ, both are void. To count their latest one instead, give a column the role “Time of the vote”.";
    return "If someone votes twice, their latest ballot counts.";
  };

  return (
    <>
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
