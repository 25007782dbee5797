import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findEntrants, readEntrants } from "./entrants.ts";

const LIST = 'name\nAdam\nAda\n"Lovelace, Ada"\nŽofia\nJo  O’Neil\nWeiß\n';
const { all } = readEntrants(utf8(LIST), { winners: ["Žofia", "Lovelace, Ada"], listLength: 6 });

/** The same names, and then the partial matches. */
function find(typed: string): readonly (readonly string[])[] {
  const { same, partial } = findEntrants(all, typed);
  return [same, partial].map((found) => found.map(({ name }) => name));
}

describe("readEntrants", () => {
  it("gives each winner their place", () => {
    assert.deepEqual(
      all.map(({ place }) => place),
      [undefined, undefined, 2, 1, undefined, undefined],
    );
  });

  it("reads the dialects that the programs read, and sees who has no tickets", () => {
    for (const list of [
      "\ufeffTickets;Name\r\n2; Ada, Jr. \r\n\r\n0;Ben\r\n",
      "sep=\t\nname\ttickets\nAda, Jr.\t2\nBen\t0",
      '\nid,NAME,tickets\n1,"Ada, Jr.",2\n,,\n2,Ben,0\n',
    ]) {
      const read = readEntrants(utf8(list), { winners: ["Ada, Jr."], listLength: 2 });
      assert.deepEqual(
        read.all.map(({ name, place, hasTickets }) => [name, place, hasTickets]),
        [
          ["Ada, Jr.", 1, true],
          ["Ben", undefined, false],
        ],
      );
    }
  });

  it("knows only the winners if the list is hidden, or isn't the one that the result describes", () => {
    for (const list of [undefined, "name\nAda\n", "name\nBen\nCy\n", "who\nAda\nBen\n", 'name\nAda\n"Ben\n']) {
      const read = readEntrants(list === undefined ? list : utf8(list), { winners: ["Ada"], listLength: 2 });
      assert.deepEqual([read.isWholeList, read.all.map(({ name }) => name)], [false, ["Ada"]], list);
    }
  });
});

describe("findEntrants", () => {
  it("takes a name for the same as the programs do", () => {
    assert.deepEqual(find(" jo o'neil"), [["Jo  O’Neil"], []]);
    assert.deepEqual(find("WEISS"), [["Weiß"], []]);
  });

  it("lists partial matches apart, winners first", () => {
    assert.deepEqual(find("ada"), [["Ada"], ["Lovelace, Ada", "Adam"]]);
  });

  it("finds words in another order, or without accents, as partial matches", () => {
    assert.deepEqual(find("Ada Lovelace"), [[], ["Lovelace, Ada"]]);
    assert.deepEqual(find("zofia"), [[], ["Žofia"]]);
  });

  it("finds nobody for another name, or for invisible text", () => {
    for (const typed of ["Ada Byron", "", " \u200b"]) assert.deepEqual(find(typed), [[], []]);
  });
});
