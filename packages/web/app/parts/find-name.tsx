import { visibleText } from "@quorate/core/internal";
import { nameKey } from "@quorate/programs";
import { type ReactNode, useDeferredValue, useMemo, useState } from "react";
import { count } from "../lib/format.ts";
import { Badge, TextField } from "../ui/index.ts";
import { type DrawResult, type Entrant, findEntrants, readEntrants } from "./entrants.ts";
import styles from "./result-view.module.css";

/** More matches than this are only counted. */
const MAX_MATCHES = 5;

/** Tells an entrant whether they were on a draw's list, and whether they won. */
export default function FindName({
  draw,
  list,
}: {
  readonly draw: DrawResult;
  /** Undefined if it's hidden. */
  readonly list: Uint8Array | undefined;
}): ReactNode {
  const [typed, setTyped] = useState("");
  const query = useDeferredValue(typed);

  // A long list is read only once somebody searches it.
  const [isUsed, setUsed] = useState(false);
  const isSearching = nameKey(query) !== "";
  if (isSearching && !isUsed) setUsed(true);
  const entrants = useMemo(() => (isUsed ? readEntrants(list, draw) : undefined), [isUsed, list, draw]);
  const found = useMemo(() => entrants && findEntrants(entrants.all, query), [entrants, query]);

  const describeNoMatch = (): string => {
    if (entrants?.isWholeList) return "No name on the list matches. Try a part of it, or another spelling.";
    if (list === undefined) return "No winner matches. The list is hidden, so this page can't tell if you were on it.";
    return "No winner matches. This page can't search the rest of the list, so look under “See the data and the program”.";
  };

  const renderMatches = (): ReactNode => {
    if (!isSearching || found === undefined) return undefined;

    const { same, partial } = found;
    if (same.length + partial.length === 0) return <p>{describeNoMatch()}</p>;

    return (
      <>
        <Matches label="This name" entrants={same} />
        {partial.length > 0 && <p className="soft small">{count(partial.length, "similar name")}</p>}
        <Matches label="Similar names" entrants={partial.slice(0, MAX_MATCHES)} />
        {partial.length > MAX_MATCHES && <p className="soft small">Type more of your name to narrow it down.</p>}
      </>
    );
  };

  return (
    <div className={styles.search}>
      <TextField
        label="Find my name"
        hint={list === undefined ? "The list is hidden, so only the winners are searched." : undefined}
        value={typed}
        onChange={setTyped}
      />
      <div className="stack-tight" role="status">
        {renderMatches()}
      </div>
    </div>
  );
}

function Matches({ label, entrants }: { readonly label: string; readonly entrants: readonly Entrant[] }): ReactNode {
  if (entrants.length === 0) return undefined;
  return (
    <ul className="stack-tight" aria-label={label}>
      {entrants.map((entrant) => (
        <li key={entrant.name} className="row-apart">
          <strong>{visibleText(entrant.name)}</strong>
          <Outcome entrant={entrant} />
        </li>
      ))}
    </ul>
  );
}

function Outcome({ entrant: { place, hasTickets } }: { readonly entrant: Entrant }): ReactNode {
  if (place !== undefined) return <Badge tone="good">Won, place {place}</Badge>;
  return <Badge>{hasTickets ? "On the list, didn't win" : "On the list, with no tickets"}</Badge>;
}
