import assert from "node:assert/strict";
import { test } from "node:test";
import { personOf } from "@quorate/proofs/internal";
import type { DemoPerson } from "../../src/config.ts";
import { readTitle } from "./question-titles.ts";

const demo = { name: "Hugo Jansen", birthDate: "1980-02-03", documentNumber: "D1" } as DemoPerson;
const [ALEX, BLAKE] = [1n, 2n];

function readTitles(records: readonly Parameters<typeof readTitle>[0][]): Promise<unknown[]> {
  return Promise.all(records.map((record) => readTitle(record, () => records, demo)));
}

test("an automatic title of release 0.6.0 stays only with the person it was made for", async () => {
  const label = "About Alex Above";
  const titles = await readTitles([ALEX, BLAKE, ALEX].map((person) => ({ label, person })));
  assert.deepEqual(titles, [label, undefined, label]);
});

test("the demo's title stays only with the demo person", async () => {
  for (const label of ["About Hugo Jansen", "Über Hugo Jansen"])
    assert.deepEqual(await readTitles([BLAKE, personOf(demo)].map((person) => ({ label, person }))), [
      undefined,
      label,
    ]);
});

test("a title that the asker wrote stays", async () => {
  const about = { name: "Blake Below", birthDate: "1990-01-01" };
  const records = [
    { label: "Mortgage", person: ALEX },
    { label: "Mortgage", person: BLAKE },
    { label: "About the loan", person: ALEX },
    { label: "About the loan", person: BLAKE, about },
  ];
  assert.deepEqual(await readTitles(records), ["Mortgage", "Mortgage", "About the loan", "About the loan"]);
});
