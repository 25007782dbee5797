import { areBallotsSorted } from "@quorate/sdk/internal";
import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import type { Prepared } from "./prepare.ts";

/** For a count that isn't told its candidates: weighted ballots and BLT files reach providers as they are. */
export function OrderNote({ prepared: { files } }: { readonly prepared: Prepared }): ReactNode {
  if (files === undefined || files.data.every(({ bytes }) => areBallotsSorted(bytes))) return undefined;

  return (
    <Note tone="warn">
      <p>
        Providers get these ballots in your file's order, with any IDs and weights, which can reveal who voted how. A
        new election sorts them and sends no IDs.
      </p>
    </Note>
  );
}
