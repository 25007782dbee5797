import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { leafOf, personOf, type Subject, subjectFromSecret, subjectIdOf } from "@quorate/proofs/internal";
import { assertCode } from "@quorate/testkit";
import type { ImportReport } from "../internal.ts";
import { day, income, mapping, papers, startS, World } from "../testing/world.ts";
import { domainStatus, importRecords, registerSubject, renameSubject } from "./offline.ts";

const [from, until] = [day(startS - 86_400 * 30), "2099-12-31"];

describe("changes to people", () => {
  /** Runs with the agent stopped. */
  const offline = async <T>(world: World, work: () => Promise<T>): Promise<T> => {
    world.close();
    try {
      return await work();
    } finally {
      await world.open();
    }
  };
  const take = (world: World, rows: readonly string[]): Promise<ImportReport> => {
    const path = join(world.dataDir, "rows.csv");
    writeFileSync(path, `employee,income,from,until,budget\n${rows.join("\n")}\n`);
    const { dataDir, account } = world;
    const source = { format: "csv", path } as const;
    return offline(world, () => importRecords({ dataDir, account, source, mapping }));
  };
  const valuesOf = async (world: World, subject?: Subject): Promise<readonly bigint[]> =>
    (await world.records(subject)).records.map(({ values }) => values[0] as bigint);

  it("a new passport or a new name keeps the key and budget, but both at once need a new code", async () => {
    using world = await World.start();
    const { dataDir, account } = world;
    const correct = (changes: Partial<typeof papers>): ReturnType<typeof registerSubject> =>
      offline(world, () =>
        registerSubject({ dataDir, account, reference: "E1", papers: { ...papers, ...changes }, correct: true }),
      );
    const renewed = { documentNumber: "Z9" };
    assert.equal((await correct(renewed)).isEnrolled, true);
    const { person, records } = await world.records();
    assert.deepEqual([person, records.length], [personOf({ ...papers, ...renewed }), 1]);
    assert.equal((await correct({ ...renewed, name: "Ada King" })).isEnrolled, true);
    const { code, isEnrolled } = await correct({ name: "Ada Byron", documentNumber: "Z10" });
    assert.equal(isEnrolled, false);
    await assertCode(world.records(), "CANNOT_ANSWER");
    const again = subjectFromSecret(new Uint8Array(32).fill(12), world.identity.provider);
    const now = { ...papers, name: "Ada Byron", documentNumber: "Z10" };
    assert.equal((await world.speak("enrol", { code, nk: again.nk, papers: now }, again)).kind, "enrolled");
    assert.deepEqual(await valuesOf(world, again), [5_200_000n]);
  });

  it("a new name and a raise in one row give a record that the person's own key confirms", async () => {
    using world = await World.start();
    const { dataDir, account, subject } = world;
    const married = { ...papers, name: "Ada King" };
    const source = { format: "json", path: join(dataDir, "rows.json") } as const;
    writeFileSync(
      source.path,
      JSON.stringify([{ employee: "E1", income: 60_000, from, until, budget: 3, ...married }]),
    );
    const columns = Object.fromEntries(Object.keys(papers).map((column) => [column, { column }]));
    await offline(world, () => importRecords({ dataDir, account, source, mapping: { ...mapping, papers: columns } }));
    const [shown] = (await world.records()).records;
    assert.ok(shown !== undefined);
    const owner = { subjectId: subjectIdOf(subject.publicKey, personOf(married)), nk: subject.nk };
    assert.equal(shown.leaf, leafOf({ ...shown, kind: "attribute", attribute: income, value: 6_000_000n }, owner));
  });

  it("a mistyped reference is corrected without affecting the person", async () => {
    using world = await World.start();
    const { dataDir, account } = world;
    const rename = (reference: string, to: string): Promise<void> =>
      offline(world, () => renameSubject({ dataDir, account, reference, to }));
    await take(world, [`E2,5,${from},${until},3`]);
    await assertCode(rename("E1", "E2"), "SUBJECT_SIMILAR");
    await assertCode(rename("E9", "E3"), "SUBJECT_UNKNOWN");
    await rename("E1", " E-10 ");
    assert.deepEqual(await valuesOf(world), [5_200_000n]);
    const { subjects, added } = await take(world, [`E-10,53000,${from},${until},3`]);
    assert.deepEqual([subjects, added, await valuesOf(world)], [0, 1, [5_300_000n]]);
  });

  it("an enrolled person keeps their key once a mixed-up identity document is corrected", async () => {
    using world = await World.start();
    const { dataDir, account } = world;
    const register = (written: typeof papers): ReturnType<typeof registerSubject> =>
      offline(world, () => registerSubject({ dataDir, account, reference: "E1", papers: written, correct: true }));
    const wrong = { name: "Lou Miller", birthDate: "1975-02-03", documentNumber: "L1" };
    assert.equal((await register(wrong)).isEnrolled, false);
    const toEnrol = (): Promise<readonly string[]> =>
      offline(world, async () => (await domainStatus({ dataDir, account })).toEnrol);
    assert.deepEqual(await toEnrol(), ["E1"]);
    assert.equal((await register(papers)).isEnrolled, true);
    assert.deepEqual([await toEnrol(), await valuesOf(world)], [[], [5_200_000n]]);
  });
});
