import type { ReactNode } from "react";
import type { Section } from "../../data/db.ts";

const titles: Readonly<Record<Section, string>> = {
  jobs: "Jobs you requested",
  runs: "Their budgets and rounds",
  queries: "Questions you asked",
  subjects: "What you consented to",
  sending: "Pending transactions",
  drafts: "Saved forms",
  settings: "Lists and settings",
};

/** Names stored records. */
export function EntryList({
  entries,
}: {
  readonly entries: readonly { readonly section: Section; readonly name: string }[];
}): ReactNode {
  return (
    <ul className="small">
      {entries.map(({ section, name }) => (
        <li key={section + name} style={{ overflowWrap: "anywhere" }}>
          {name.startsWith("trust/") ? (
            "Who you trust. Blocked providers stay blocked."
          ) : (
            <>
              {titles[section]}: <code>{name}</code>
            </>
          )}
        </li>
      ))}
    </ul>
  );
}
