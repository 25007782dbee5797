import { nameKey } from "@quorate/programs";
import { readProgramRows } from "@quorate/tables/internal";

/** Someone in a draw. */
export type Entrant = {
  readonly name: string;
  /** From 1. Undefined if they didn't win. */
  readonly place: number | undefined;
  readonly hasTickets: boolean;
  /** What a search looks at. */
  readonly searchKey: string;
};

/** What a draw's result says. */
export type DrawResult = {
  /** In the order of their places. */
  readonly winners: readonly string[];
  readonly listLength: number;
};

/** The names that can be searched. */
export type Entrants = {
  readonly all: readonly Entrant[];
  /** Otherwise these are only the winners. */
  readonly isWholeList: boolean;
};

/**
 * Reads a draw's list. If it's hidden, or doesn't read as the list that the result describes, only the winners are
 * returned: nobody may be told that they're missing from a list that wasn't the draw's.
 */
export function readEntrants(list: Uint8Array | undefined, { winners, listLength }: DrawResult): Entrants {
  const places = new Map(winners.map((name, index) => [name, index + 1]));
  const toEntrant = ({ name, hasTickets }: ListEntry): Entrant => ({
    name,
    hasTickets,
    place: places.get(name),
    searchKey: toSearchKey(name),
  });

  const all = list === undefined ? [] : parseList(list).map(toEntrant);
  const hasWinners = all.filter(({ place }) => place !== undefined).length === winners.length;
  if (all.length === listLength && hasWinners) return { all, isWholeList: true };

  return { all: winners.map((name) => toEntrant({ name, hasTickets: true })), isWholeList: false };
}

/**
 * Finds names that contain every typed word, in any order, with or without accents.
 *
 * @returns In `same`, those that the programs take for the typed name. In `partial`, the others, winners first.
 */
export function findEntrants(
  all: readonly Entrant[],
  typed: string,
): { readonly same: readonly Entrant[]; readonly partial: readonly Entrant[] } {
  const key = nameKey(typed);
  if (key === "") return { same: [], partial: [] };

  const words = typed.split(/[\s,]+/).map(toSearchKey);
  const searchKey = toSearchKey(typed);
  const isSame = (entrant: Entrant): boolean => entrant.searchKey === searchKey && nameKey(entrant.name) === key;
  const hasWords = (entrant: Entrant): boolean => words.every((word) => entrant.searchKey.includes(word));

  const partial = all.filter((entrant) => hasWords(entrant) && !isSame(entrant));
  return {
    same: all.filter(isSame),
    partial: partial.sort((a, b) => (a.place ?? all.length + 1) - (b.place ?? all.length + 1)),
  };
}

function toSearchKey(text: string): string {
  return nameKey(text)
    .normalize("NFD")
    .replace(/[\u0300-\u036f]/g, "");
}

type ListEntry = Pick<Entrant, "name" | "hasTickets">;

/** Empty if it isn't a table. */
function parseList(list: Uint8Array): readonly ListEntry[] {
  const [head = [], ...rows] = readProgramRows(list);
  const columns = head.map(nameKey);
  const [nameAt, ticketsAt] = [columns.indexOf("name"), columns.indexOf("tickets")];
  if (nameAt < 0) return [];

  return rows.map((cells) => ({
    name: cells[nameAt] ?? "",
    hasTickets: !/^0+$/.test(cells[ticketsAt] ?? ""),
  }));
}
