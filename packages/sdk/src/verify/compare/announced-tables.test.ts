// A seeded property: a job that departs from its announcement in one thing is refused, whatever filters it has.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readDataNote, utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { type RowFilter, type RowFilters, type TableMapping, writeTable } from "@quorate/tables/internal";
import { seededRandom } from "@quorate/testkit";
import { mockJobMarket } from "../../client/mock/index.ts";
import { loadProgram } from "../../load/load-program.ts";
import { makePackage } from "../../programs/make-package.ts";
import { writeAnnouncement } from "../../programs/rules/announcement.ts";
import { hashRules } from "../../programs/rules/hash-rules.ts";
import { checkCertificate } from "../check-certificate.ts";

const SEED = Number(process.env.SEED ?? 1);
const market = mockJobMarket();

const CATEGORIES = [
  ["Status", "Paid", "Void"],
  ["Member", "Yes", "No"],
  ["Stage", "Closed Won", "Closed Lost"],
] as const;

type Job = Omit<TableMapping, "version" | "ignore"> & {
  readonly program: string;
  readonly settings?: Record<string, string>;
  readonly rows: readonly (readonly string[])[];
};

/** Each filter is on top of the announced ones. */
const PRIVATE: Record<string, [(people: string[]) => RowFilters, verdict: string]> = {
  "no private filter": [() => ({}), "green"],
  "a private filter that keeps all rows": [(keep) => ({ Name: { keep, public: false } }), "green"],
  "a private filter that drops rows": [() => ({ Desk: { keep: ["zqxa"], public: false } }), "tableRows"],
  "a later one that keeps all rows": [(keep) => ({ Name: { keep, public: false } }), "green"],
  "a later one that drops rows": [(people) => ({ Name: { keep: people.slice(1), public: false } }), "tableRows"],
};

function toSource({ program, settings = {}, rows, ...rest }: Job) {
  const [headings = [], ...data] = rows;
  const used = [...Object.values(rest.columns), ...Object.keys(rest.where ?? {}), rest.unique];
  const mapping = { version: 1, ...rest, ignore: headings.filter((name) => !used.includes(name)) } as const;

  const sum = (place: number): string => String(data.reduce((total, row) => total + Number(row[place]), 0));
  const total = ["Total", sum(1), sum(2), ...headings.slice(3).fill("")];
  const text = writeTable(rest.endsWithTotal ? [...rows, total] : rows);
  return { source: { program, settings, table: { mapping } }, text };
}

async function announce(job: Job): Promise<string> {
  const { source } = toSource(job);
  const { hash } = hashRules(await loadProgram(source));

  const program = findProgram(job.program) ?? assert.fail();
  const words = writeAnnouncement({ program, settings: source.settings, ...source.table });
  assert.ok(words.endsWith(hash));
  assert.doesNotMatch(words, /zqx/);
  return hash;
}

/** The verdicts without and with the original. */
async function judge(job: Job, rules: string): Promise<string[]> {
  const { source, text } = toSource(job);
  const pkg = await loadProgram({ ...source, files: { "t.csv": text } });
  assert.doesNotMatch(readDataNote(pkg) ?? "", /zqx/);

  const certificate = market.certificate("1\n", { prepared: makePackage(pkg) });
  const check = async (table: Uint8Array | undefined): Promise<string> => {
    const accepts = { ...market.accepts, providers: market.providers, requester: market.requester, rules, table };
    const { verdict, caveats } = await checkCertificate(certificate, { client: market.client, accepts });
    return verdict === "accepted" ? caveats.map(({ reason }) => reason).join() || "green" : verdict;
  };
  return [await check(undefined), await check(utf8(text))];
}

function listChanges(job: Job, [heading, yes, no]: (typeof CATEGORIES)[number]): Record<string, Partial<Job>> {
  const { columns, rows, unique, endsWithTotal } = job;
  const { [heading]: filter, ...others } = job.where ?? {};
  const refilter = (changes: Partial<RowFilter>) => ({
    where: { ...others, [heading]: { keep: [yes], ...filter, ...changes } },
  });

  return {
    "the program's version": { program: "totals@1.1" },
    "a setting": { settings: { decimal: "comma" } },
    "the amounts": { columns: { ...columns, amount: "Pledged" } },
    "the groups": { columns: { ...columns, group: "Site" } },
    "no amounts": { columns: { group: "Fund" } },
    "the unique column": { unique: unique ? undefined : "Name" },
    "an ignored column": { rows: rows.map((row, at) => [...row, at === 0 ? "Void" : "x"]) },
    "a format": { dates: job.dates === "dmy" ? "mdy" : "dmy" },
    "the final total": { endsWithTotal: !endsWithTotal },
    "one more public filter": { where: { ...job.where, Site: { keep: ["East"], public: true } } },
    ...(filter && {
      "no filter": { where: others },
      "other kept values": refilter({ keep: [no], skip: [yes] }),
      "more kept values": refilter({ keep: [yes, no] }),
      "more skipped values": refilter({ skip: [no, "Late"] }),
      "any skipped value": refilter({ skip: undefined }),
      "other values, in private": refilter({ keep: [no], skip: [yes], public: false }),
    }),
  };
}

const kinds = ["no", "a"].flatMap((kind) => Object.keys(PRIVATE).map((other) => [kind, other]));

for (const [at, [kind, other = ""]] of kinds.entries()) {
  test(`only the announced job is accepted, with ${kind} public filter and ${other} (seed ${SEED})`, async () => {
    const { pick, integer } = seededRandom(SEED * kinds.length + at);
    const category = pick(CATEGORIES);
    const [heading, yes, no] = category;
    const people = Array.from({ length: integer(8, 14) }, (_, n) => `zqx${n}@example.org`);
    const rows = people.map((name, n) => [
      ["Pool", "Park"][n % 2] as string,
      `${integer(101, 199)}`,
      `${integer(501, 999)}`,
      n % 3 === 2 ? "West" : "East",
      n % 4 === 3 ? no : yes,
      n % 5 === 4 ? "zqxb" : "zqxa",
      name,
    ]);

    const filter = { keep: [yes], skip: [no], public: true };
    const announced: Job = {
      program: "totals@1.2",
      rows: [["Fund", "Amount", "Pledged", "Site", heading, "Desk", "Name"], ...rows],
      columns: { group: "Fund", amount: "Amount" },
      where: kind === "no" ? {} : { [heading]: filter },
      unique: pick(["Name", undefined]),
      dates: pick(["dmy", "mdy"] as const),
      endsWithTotal: pick([true, false]),
    };

    const [getFilters, verdict] = PRIVATE[other] ?? assert.fail();
    const job = { ...announced, where: { ...announced.where, ...getFilters(people) } };
    const rules = await announce(other.startsWith("a later") ? announced : job);
    assert.deepEqual(await judge(job, rules), [verdict, verdict]);

    for (const [what, change] of Object.entries(listChanges(job, category)))
      assert.deepEqual(await judge({ ...job, ...change }, rules), ["refused", "refused"], what);
  });
}
