import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";

/** Says what a certificate without evidence lacks. */
export function NoEvidenceNote(): ReactNode {
  return (
    <Note tone="warn">
      <p>
        The proof of who agreed couldn't be fetched from the chain. Once this job is old, readers may no longer see its
        providers or its date.
      </p>
    </Note>
  );
}
