import { argumentsOf, drawTieOrder, nameKey, settingsOf, splitNames } from "@quorate/programs/internal";
import { type ReactNode, useCallback, useEffect, useState } from "react";
import { Button, TextField } from "../../../ui/index.ts";
import type { StoredDraft } from "../use-draft.ts";
import type { Ready } from "../use-ready.ts";
import type { ShownMapping } from "./sheet.ts";

const MIN_ROWS = 3;
const MAX_ROWS = 10;

/** An election's candidates, proposed from its sample. The order for ties is drawn by lot whenever they change. */
export function CandidatesField({
  stored: { latest, change },
  ready: { settings },
  shown,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly shown: ShownMapping | undefined;
}): ReactNode {
  const names = splitNames(settings.candidates);
  const found = shown?.candidates ?? [];
  const proposal = found.join("\n");

  // The setting has neither empty lines nor spaces at the end of a name, and typing needs both.
  const [typed, setTyped] = useState<string>();
  const text = typed !== undefined && parseLines(typed).join() === names.join() ? typed : names.join("\n");

  const setNames = useCallback(
    (lines: string): void => {
      const before = settingsOf(latest().draft.args.split("\n"));
      const next = parseLines(lines);
      const candidates = next.join("; ");
      const ties = areSameNames(next, splitNames(before.candidates)) ? (before.ties ?? "") : drawTieOrder(candidates);
      change({ args: argumentsOf({ ...before, candidates, ties }).join("\n") });
    },
    [latest, change],
  );

  const isBlank = names.length === 0 && typed === undefined;
  useEffect(() => {
    if (isBlank && proposal !== "") setNames(proposal);
  }, [isBlank, proposal, setNames]);

  const edit = (lines: string): void => {
    setTyped(lines);
    setNames(lines);
  };
  const missing = found.filter((name) => !names.some((one) => nameKey(one) === nameKey(name)));
  const ties = splitNames(settings.ties);

  return (
    <div className="stack-tight">
      <TextField
        label="Candidates"
        hint="One on each line. Any other name on a ballot gets no vote."
        rows={Math.min(MAX_ROWS, Math.max(MIN_ROWS, names.length + 1))}
        value={text}
        onChange={edit}
      />
      {missing.length > 0 && (
        <div className="row">
          <Button isSmall onPress={() => edit(proposal)}>
            Use the names in the table
          </Button>
        </div>
      )}
      {ties.length > 1 && <p className="soft small">{`In a tie, they leave in this order: ${ties.join("; ")}.`}</p>}
    </div>
  );
}

function parseLines(text: string): readonly string[] {
  return splitNames(text.replaceAll("\n", ";"));
}

function areSameNames(these: readonly string[], those: readonly string[]): boolean {
  return these.toSorted().join(";") === those.toSorted().join(";");
}
