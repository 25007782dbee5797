import type { IdentityDocument } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { IdentityFields } from "../../parts/identity-fields.tsx";
import { Card } from "../../ui/index.ts";
import styles from "./check.module.css";
import type { Whose } from "./words.ts";

/** Asks who a receipt should be about. It has no name, so anyone can show someone else's. */
export function WhoseReceipt({
  papers,
  onChange,
  whose,
}: {
  readonly papers: IdentityDocument;
  readonly onChange: (papers: IdentityDocument) => void;
  readonly whose: Whose;
}): ReactNode {
  const name = papers.name.trim();
  const note = {
    nobody: "The record has no ID details, so this receipt can't tell you whose it is.",
    open: "A receipt doesn't show a name. Type what's on the person's ID. It stays in this browser.",
    theirs: `The ID details of ${name} match this receipt.`,
    another: `It isn't about ${name}, or there's a typo. Compare all three with the ID.`,
  }[whose];
  return (
    <Card isPlain title="Who is it about?">
      <div className="stack-tight">
        {whose === "nobody" ? undefined : (
          <div className={styles.screenOnly}>
            <IdentityFields papers={papers} onChange={onChange} />
          </div>
        )}
        <p className="soft" role="status">
          {note}
        </p>
      </div>
    </Card>
  );
}
