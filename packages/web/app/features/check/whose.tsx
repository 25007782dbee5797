import type { Papers, Receipt } from "@quorate/proofs";
import type { ReactNode } from "react";
import { PapersFields } from "../../parts/papers-fields.tsx";
import { Card, Note } from "../../ui/index.ts";
import type { Whose } from "./words.ts";

/** Asks whom a receipt should be about: it carries no name, and anybody may show somebody else's. */
export function WhoseReceipt({
  receipt,
  papers,
  onChange,
  problem,
  whose,
}: {
  readonly receipt: Receipt;
  readonly papers: Papers;
  readonly onChange: (papers: Papers) => void;
  /** What is wrong with what was typed. */
  readonly problem: string | undefined;
  readonly whose: Whose;
}): ReactNode {
  if (receipt.person === 0n) {
    return (
      <Card title="Who is it about?">
        <p>The record has no ID details, so this receipt can't tell you whose it is.</p>
      </Card>
    );
  }
  return (
    <Card title="Who is it about?">
      <div className="stack">
        <p>
          A receipt doesn't show a name. Type what's on the person's ID, and see if this one is theirs. What you type
          stays in this browser.
        </p>
        <PapersFields papers={papers} onChange={onChange} />
        {problem === undefined ? undefined : <p className="soft small">{problem}</p>}
        {whose === "theirs" ? (
          <Note tone="info">
            <p>The ID details of {papers.name.trim()} match this receipt.</p>
          </Note>
        ) : whose === "another" ? (
          <Note tone="bad">
            <p>It isn't about {papers.name.trim()}, or there's a typo. Compare all three with the ID.</p>
          </Note>
        ) : undefined}
      </div>
    </Card>
  );
}
