import { createRowFilter, LEFT_OUT_REASONS, type ReviewedColumn } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import { listFilterValues } from "./mapping-words.ts";
import type { ShownMapping } from "./sheet.ts";

/** What a mapping will cost the certificate, and which of its filters are guessed to be public or private. */
export function MappingNotes({
  shown: { mapping, view },
  isEditing = false,
}: {
  readonly shown: ShownMapping;
  readonly isEditing?: boolean;
}): ReactNode {
  const guessed = isEditing ? [] : view.columns.filter(({ filter }) => filter && filter.public === undefined);
  const picking = view.columns.filter((column) => column.isPrivate && leavesOutRows(column));

  const stated = mapping.endsWithTotal ? view.totalLine : undefined;
  const hasDroppedLines = view.leftOut
    .filter(({ why }) => why === LEFT_OUT_REASONS.total || why === LEFT_OUT_REASONS.remark)
    .some(({ lines }) => lines.some((line) => line !== stated));

  if (guessed.length + picking.length === 0 && !hasDroppedLines) return undefined;
  return (
    <Note tone="warn">
      {guessed.map((column) => (
        <p key={column.name}>{describeGuess(column)}</p>
      ))}
      {guessed.length > 0 && <p>Decide that under “Change columns and rows”, before you announce or pay.</p>}
      {picking.map(({ name }) => (
        <p key={name}>
          {`The private filter on “${name}” leaves out rows, so the certificate will say “Not fully verified”.`}
        </p>
      ))}
      {hasDroppedLines && (
        <p>A total or remark is left out unannounced, so the certificate can say “Not fully verified”.</p>
      )}
    </Note>
  );
}

function leavesOutRows({ filter, values, isPartial }: ReviewedColumn): boolean {
  if (filter === undefined) return false;

  const judge = createRowFilter(filter);
  return isPartial ? filter.skip?.length !== 0 : values.some(({ value }) => judge(value) !== "keep");
}

function describeGuess(column: ReviewedColumn): string {
  return column.isPrivate
    ? `The filter on “${column.name}” is guessed to be private. If you announced it, readers can't verify the result.`
    : `The filter on “${column.name}” is guessed to be public, which reveals ${listFilterValues(column)}.`;
}
