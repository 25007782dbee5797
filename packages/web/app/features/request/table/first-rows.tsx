import type { ReactNode } from "react";
import { Table } from "../../../ui/index.ts";
import { nameMark, nameRole } from "./mapping-words.ts";
import type { ShownMapping } from "./sheet.ts";

/** What a mapping makes of the table. */
export function FirstRows({ shown: { view, candidates } }: { readonly shown: ShownMapping }): ReactNode {
  const [heading = [], ...rows] = view.firstRows;
  if (rows.length === 0) return undefined;

  const isElection = candidates !== undefined;
  return (
    <>
      <p className="soft small">The first rows, as the program gets them:</p>
      <Table
        isWide
        label="First rows for the program"
        rows={[...rows.entries()]}
        keyOf={([at]) => String(at)}
        columns={heading.map((name, place) => ({
          title: nameRole(name, isElection),
          cell: ([, cells]: readonly [number, readonly string[]]) =>
            isElection ? nameMark(cells[place] ?? "") : cells[place],
        }))}
      />
    </>
  );
}
