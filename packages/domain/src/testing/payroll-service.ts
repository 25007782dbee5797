import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import type { DatasetDefinition, IdentityDocument, ScorecardDefinition, Statement } from "@quorate/proofs/internal";
import { type KeyAccount, keyAccountFrom } from "@quorate/service/internal";
import { testHash } from "@quorate/testkit";
import { readDatasets } from "../internal/context.ts";
import type { ImportMapping } from "../internal/import/mapping.ts";
import type { ImportReport } from "../internal/import/report.ts";
import { openState } from "../internal/open-state.ts";
import { applyImport, type ImportCommand, type StateSummary, summarizeState } from "../internal/operations.ts";
import { findOnlyRecord } from "../internal/several-records.ts";
import { findHold, openHoldStores, type Withheld } from "../internal/sources/holds.ts";
import { applySettlement } from "../internal/sources/settle.ts";
import { isExpired } from "../internal/storage/freshness.ts";
import type { State } from "../internal/storage/state.ts";
import { day, income, payroll, startS, World } from "./world.ts";

/** A row of an employer's file. A number stands for a person's ID details. */
export type PayRow = readonly [number: string, person: number | IdentityDocument, pay: number | string, last?: string];

/** How a test's import differs from the usual one. */
export type FileOptions = Omit<Partial<ImportCommand>, "mapping"> & {
  readonly mapping?: Partial<ImportMapping>;
  /** The heading of the fourth cell. `last day` by default. */
  readonly heading?: string;
};

/** The age at which records expire, as after a new setup. */
export const MAX_AGE_S: number = 60 * 86_400;

const account: KeyAccount = keyAccountFrom(testHash(1));

/** A question about someone's income at a time in Unix seconds. */
export function askIncome(asOf: number): Statement {
  return { kind: "attribute", attribute: income, relation: "at-least", value: "1", asOf };
}

/** A question about their scorecard. */
export function askScore(asOf: number): Statement {
  const clauses = [{ coefficients: { debt: "1" }, atLeast: "1", weight: 1 }];
  return { kind: "scorecard", scorecard: payroll.scorecards[0] as ScorecardDefinition, clauses, cutoff: 1, asOf };
}

/** A made-up person's ID details, which differ from everyone else's in two parts. */
export function getPapers(person: number): IdentityDocument {
  return { name: "Sam Sample", birthDate: day(person * 86_400), documentNumber: `N${1_000_000 + person}` };
}

/** The income that {@link PayrollFiles.take} imports. */
export const openEndedIncome = {
  attribute: "income",
  value: { column: "pay" },
  validFrom: "2026-01-01",
  validUntil: "9999-12-31",
  budget: 20,
} as const;

/** A scorecard from the same column. */
export const creditScore = {
  scorecard: "credit",
  values: { debt: { column: "pay" }, score: { column: "pay" } },
  validFrom: "2026-01-01",
  validUntil: "9999-12-31",
  budget: 20,
} as const;

/** Options for a file whose fourth cell is each row's first day. */
export const withFirstDays: FileOptions = {
  heading: "from",
  mapping: { columns: {}, records: [{ ...openEndedIncome, validFrom: { column: "from" } }] },
};

/** Rows of people who earn 100, and whose numbers are those of their ID details. */
export function listStaff(count: number, first = 1): PayRow[] {
  return Array.from({ length: count }, (_, n) => [`${first + n}`, first + n, 100]);
}

/** Imports employers' files into a state, on a system clock that the test moves. */
export class PayrollFiles {
  readonly #t: TestContext;
  readonly #folder: Pick<World, "dataDir" | "state">;

  protected constructor(t: TestContext, folder: Pick<World, "dataDir" | "state">) {
    this.#t = t;
    this.#folder = folder;
  }

  /** With an empty state and no agent, which is much faster than a world. */
  static open(t: TestContext, definition: DatasetDefinition = payroll): PayrollFiles {
    const files = PayrollFiles.#openFolder(t, startS);
    const insert = files.state.db.prepare("INSERT INTO dataset (dataset, definition) VALUES ('0x01', ?)");
    insert.run(JSON.stringify(definition));
    return files;
  }

  /** With a database in `released/`, which 0.6.0 wrote, at a time in Unix seconds. */
  static upgrade(t: TestContext, name: string, time: number): PayrollFiles {
    const packed = readFileSync(new URL(`released/${name}.db.br`, import.meta.url));
    return PayrollFiles.#openFolder(t, time, brotliDecompressSync(packed));
  }

  static #openFolder(t: TestContext, time: number, database?: Uint8Array): PayrollFiles {
    t.mock.timers.enable({ apis: ["Date"], now: time * 1_000 });
    const dataDir = mkdtempSync(join(tmpdir(), "quorate-payroll-"));
    if (database !== undefined) writeFileSync(join(dataDir, "domain.db"), database);
    const state = openState(dataDir, account);
    t.after(() => {
      state.close();
      rmSync(dataDir, { recursive: true });
    });

    state.db.exec("PRAGMA synchronous = OFF");
    return new PayrollFiles(t, { dataDir, state });
  }

  get state(): State {
    return this.#folder.state;
  }

  get now(): number {
    return Math.floor(Date.now() / 1_000);
  }

  wait(days: number): void {
    this.#t.mock.timers.setTime(Date.now() + Math.round(days * 86_400_000));
  }

  /** A source's file is as of today, unless the options say otherwise. */
  take(sourceName: string | undefined, rows: readonly PayRow[], options: FileOptions = {}): Promise<ImportReport> {
    return applyImport(this.state, this.write(sourceName, rows, options), this.#t.signal);
  }

  /** Writes a file, and returns the command that imports it. */
  write(sourceName: string | undefined, rows: readonly PayRow[], options: FileOptions = {}): ImportCommand {
    const { heading = "last day", mapping: changes, ...settings } = options;
    const path = join(this.#folder.dataDir, "pay.csv");
    const lines = rows.map(([number, person, pay, last = ""]) => {
      const { name, birthDate, documentNumber } = typeof person === "number" ? getPapers(person) : person;
      return `${number},${name},${birthDate},${documentNumber},${pay},${last}\n`;
    });
    writeFileSync(path, `employee,name,born,passport,pay,${heading}\n${lines.join("")}`);

    const mapping: ImportMapping = {
      version: 1,
      lists: "everyone",
      subject: { column: "employee" },
      papers: { name: { column: "name" }, birthDate: { column: "born" }, documentNumber: { column: "passport" } },
      records: [openEndedIncome],
      columns: heading === "last day" ? { [heading]: "last-day" } : { [heading]: "ignore" },
      ignore: [],
      ...changes,
    };
    const source = { format: "csv", path } as const;
    const asOf = sourceName && day(this.now);
    return { source, mapping, sourceName, asOf, ...settings };
  }

  /** The income that a question about a reference would be answered from, or why there is none. */
  read(reference: string, statement: Statement = askIncome(this.now)): number | string {
    const { state } = this;
    const stores = openHoldStores(state);
    const [dataset] = readDatasets(state.db);
    const subject = stores.subjects.byReference(reference);
    if (subject === undefined || dataset === undefined) return "unknown";

    const hold = findHold(stores, dataset, subject, statement, { now: this.now, maxAgeS: MAX_AGE_S });
    const record = hold ?? findOnlyRecord(stores, dataset, subject, statement) ?? "none";
    if (typeof record === "string") return record;

    const isOld = isExpired(record, dataset, MAX_AGE_S, { asOf: statement.asOf, now: this.now });
    return isOld ? "expired" : Number(record.body.values[0]) / 100;
  }

  /** A reference's records, each as its amount, first day and last day. */
  listRecords(reference: string): readonly string[] {
    const { subjects, records } = openHoldStores(this.state);
    const stored = records.of(subjects.byReference(reference)?.id ?? 0, 1).filter(({ leaf }) => leaf !== 0n);
    return stored
      .map(({ body }) => body)
      .sort((a, b) => a.validFrom - b.validFrom)
      .map(({ values, validFrom, validUntil }) => `${Number(values[0]) / 100} ${day(validFrom)} ${day(validUntil)}`);
  }

  settle(as: "current" | "ended", ...references: string[]): readonly Withheld[] {
    return applySettlement(this.state, { references, as }, MAX_AGE_S);
  }

  status(): StateSummary["datasets"][number] {
    return summarizeState(this.state, MAX_AGE_S).datasets[0] as StateSummary["datasets"][number];
  }
}

/** The same with an agent. */
export class PayrollService extends PayrollFiles {
  readonly world: World;

  constructor(t: TestContext, world: World) {
    super(t, world);
    t.mock.timers.enable({ apis: ["Date"], now: startS * 1_000 });
    this.world = world;
  }

  /** With a world of its own, whose records expire. */
  static async start(t: TestContext): Promise<PayrollService> {
    const world = await World.start({ config: { maxRecordAgeS: MAX_AGE_S } });
    t.after(() => world[Symbol.dispose]());
    return new PayrollService(t, world);
  }

  override wait(days: number): void {
    super.wait(days);
    this.world.clock.advance(Math.round(days * 86_400_000));
  }
}
