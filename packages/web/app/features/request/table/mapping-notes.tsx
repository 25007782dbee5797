import { createRowFilter, LEFT_OUT_REASONS, type ReviewedColumn } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import type { ShownMapping } from "./sheet.ts";

/** What a mapping will cost the certificate. */
export function MappingNotes({ shown: { mapping, view } }: { readonly shown: ShownMapping }): ReactNode {
  const picking = view.columns.filter((column) => column.filter?.public === false && leavesOutRows(column));

  const stated = mapping.endsWithTotal ? view.totalLine : undefined;
  const hasDroppedLines = view.leftOut
    .filter(({ why }) => why === LEFT_OUT_REASONS.total || why === LEFT_OUT_REASONS.remark)
    .some(({ lines }) => lines.some((line) => line !== stated));

  if (picking.length === 0 && !hasDroppedLines) return undefined;
  return (
    <Note tone="warn">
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
