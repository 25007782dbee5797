// Through `reviewMapping`, as a screen changes them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { readCells } from "../read-table.ts";
import { reviewMapping } from "./review.ts";
import type { TableMapping } from "./types.ts";

const cells = await readCells(utf8("Shop,Net,Status\nA,5,Paid\nA,7,Failed\nB,11,Paid\n"));
const review = reviewMapping(cells, findProgram("totals") ?? assert.fail());

const Shop = { keep: ["A"], public: true };
const STATUS = { keep: ["Failed"], public: false };
const MAPPING: TableMapping = {
  version: 1,
  columns: { group: "Shop", amount: "Net" },
  where: { Shop, STATUS },
  ignore: [],
};

test("a private filter stays private when its values change, and the others stay as they are", () => {
  const where = { Shop, Status: { keep: ["Paid"], skip: ["Failed"], public: false } };

  assert.deepEqual(review.setFilter(MAPPING, "Status", ["Paid"]).where, where);
  assert.deepEqual(review.exclude(MAPPING, "Status", ["Failed"]).where, where);
});

test("a column whose filter is removed is ignored, unless it's read", () => {
  const one = review.setFilter(MAPPING, "Status", undefined);
  const none = review.setFilter(one, "Shop", undefined);
  assert.deepEqual([one.where, none.where, none.ignore], [{ Shop }, undefined, ["Status"]]);
});

test("one filter is made public, under its own spelling, and the screen shows that", () => {
  const listPrivate = (mapping: TableMapping) =>
    review.view(mapping).columns.flatMap(({ name, filter }) => (filter && filter.public !== true ? name : []));
  assert.deepEqual(listPrivate(MAPPING), ["Status"]);

  const changed = review.setPublic(review.setPublic(MAPPING, "Shop", false), "Status", true);
  assert.deepEqual(changed.where, { Shop: { ...Shop, public: false }, STATUS: { ...STATUS, public: true } });
  assert.deepEqual(listPrivate(changed), ["Shop"]);
});
