import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8 } from "@quorate/core";
import { sentColumns, tableFor } from "@quorate/tables";
import { readSheet, sideBySide } from "./sheet.ts";

it("two files of different length are compared by the column they share", async () => {
  const { file, columns } = await sideBySide([
    { name: "invited.csv", bytes: utf8("seat;name\n1;Ada\n2;Jörg\n3;Emi\n") },
    { name: "came.csv", bytes: utf8("name,paid\nEmi,5\n") },
  ]);
  const sheet = await readSheet(file);
  assert.equal(tableFor(sheet, sentColumns(sheet, columns, "")), "first,second\nAda,Emi\nJörg,\nEmi,\n");
});
