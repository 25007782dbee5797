// Changes one thing about an announced job. Only the real program says whether that changes the result.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import { argumentsOf, findProgram, type Program, programs, takesCandidates } from "@quorate/programs/internal";
import { type Random, seededRandom, testAddress } from "@quorate/testkit";
import { sha256 } from "viem";
import { loadProgram } from "../../../packages/sdk/src/load/load-program.ts";
import { NO_ORIGINAL, serializeRecord } from "../../../packages/sdk/src/programs/tables/record.ts";
import { BY_BEACON, getDrawArguments } from "../../../packages/sdk/src/testing/locked-draw.ts";
import { buildResult, market } from "../../../packages/sdk/src/testing/opened-link.ts";
import { checkLink } from "../../../packages/sdk/src/verify/check-link.ts";
import { encodeCertificate } from "../../../packages/sdk/src/verify/parse/certificate.ts";
import { formatLink } from "../../../packages/sdk/src/verify/parse/link.ts";
import { encodeLinkFile } from "../../../packages/sdk/src/verify/parse/link-file.ts";
import { openLink } from "../../../packages/sdk/src/verify/read/read-link.ts";
import { type Rules, recordOnLink } from "./recorded-link.ts";
import { getRows, getSettings, joinRows, type Rows, run, SEED, type Settings, USUAL_WAYS, WAYS } from "./samples.ts";

/** What an organizer announced, and what they did. */
type Job = {
  readonly rules: Rules;
  readonly pkg: Package;
  /** The package that a draw was locked as. Default: `pkg`. */
  readonly locked?: Package;
  /** Published in place of the program's result. */
  readonly claimedResult?: string;
  /** The reader's copy of the table. A link alone doesn't fix the data. */
  readonly table?: Uint8Array | undefined;
};

/** A job as announced, and the table that it ran on. */
type Honest = Job & { readonly rows: Rows };

const FILE = "table.csv";
const ACCOUNT = `0x${"1".repeat(40)}`;

/** For each setting, values that some program takes. */
const OTHER_VALUES: Readonly<Record<string, readonly string[]>> = {
  seed: ["7".repeat(64)],
  from: ["my own dice"],
  seats: ["1", "3"],
  candidates: ["Ada; Chidi; Daria; Bela; Emil"],
  ties: ["Bela; Daria; Ada; Chidi"],
  withdrawn: ["Bela"],
  method: ["scottish", "paasche"],
  "equal-ranks": ["skip"],
  "skipped-ranks": ["0"],
  "other-text": ["end"],
  "weighted-ballots": ["public"],
  pool: ["999"],
  cap: ["500"],
  places: ["1"],
  total: ["900"],
  quorum: ["1"],
  least: ["400"],
  decimals: ["3"],
  twice: ["add"],
  tree: ["standard"],
  for: [ACCOUNT],
  previous: [FILE],
  lower: ["allow"],
  exclude: [ACCOUNT],
  earlier: ["2:50"],
  weights: ["price 10 lowest, quality 90 of 100", "price 100 lowest"],
  price: ["2"],
  most: ["1"],
  decimal: ["comma"],
  "total-line": ["data"],
};

const listOptional = ({ columns }: Program): readonly string[] =>
  columns.flatMap(({ name, isOptional, seriesUpTo }) => (isOptional && seriesUpTo === undefined ? name : []));
const withoutLastColumn = (rows: Rows): Rows => rows.map((cells) => cells.slice(0, -1));
const toColumns = ([heading = []]: Rows) => Object.fromEntries(heading.map((name) => [name, name]));
const withArgs = (pkg: Package, args: readonly string[]): Package => ({ ...pkg, manifest: { ...pkg.manifest, args } });

/** Announces a job, and loads it from a table that a spreadsheet saved. */
async function prepareJob(program: Program, rows: Rows, hasMapping: boolean, random: Random): Promise<Honest> {
  const isDraw = program.name === "draw";
  const settings: Settings = isDraw ? { seats: "2" } : getSettings(program);
  const mapping = hasMapping ? ({ version: 1, columns: toColumns(rows), ignore: [] } as const) : undefined;

  const files = { [FILE]: random.pick(Object.values(USUAL_WAYS))(rows) };
  const source = { program: `${program.name}@${program.version}`, settings, files, table: { mapping } };
  const { manifest, files: loaded } = await loadProgram(source, { rehearse: true });
  const pkg = withArgs({ manifest, files: loaded }, isDraw ? getDrawArguments(BY_BEACON, settings) : manifest.args);
  return { rules: { requester: market.requester, program, settings, mapping }, pkg, rows };
}

/** The organizer skips the loader, and sends a file with no record, or with one that claims the announced reading. */
function sendOwnBytes({ rules, pkg, rows }: Honest, text: string, random: Random): Job {
  const bytes = utf8(text);
  const own = withDataNote({ ...pkg, files: new Map(pkg.files).set(FILE, bytes) }, undefined);

  const original = random.pick([undefined, NO_ORIGINAL, sha256(bytes).slice(2)]);
  if (original === undefined) return { rules, pkg: own };

  const choices = { columns: toColumns(rows) };
  const table = { file: FILE, original, choices, isConfirmed: true, rows: rows.length - 1, leftOut: 0 };
  return { rules, pkg: withDataNote(own, serializeRecord({ options: choices, tables: [table] })) };
}

function* changeSettings({ rules, pkg }: Honest, random: Random): Generator<readonly [string, Job]> {
  for (const { name } of rules.program.options) {
    const others = pkg.manifest.args.filter((arg) => !arg.startsWith(`${name}=`));
    for (const value of OTHER_VALUES[name] ?? assert.fail(`Add a value for ${name}.`)) {
      const changed = argumentsOf({ [name]: value });
      const repeated = [...changed, ...pkg.manifest.args];
      const args = random.pick([[...others, ...changed], repeated, repeated.toReversed(), others]);
      yield [args.join(" "), { rules, pkg: withArgs(pkg, args) }];
    }
  }
}

/** The rows stay, so a reader needs no table of their own. */
function* changeReading(honest: Honest, random: Random): Generator<readonly [string, Job]> {
  const { rules, rows } = honest;
  const all = getRows(rules.program);
  const toggled = rows[0]?.length === all[0]?.length ? withoutLastColumn(all) : all;
  const hasOptional = listOptional(rules.program).length > 0;

  for (const [way, save] of Object.entries(WAYS)) {
    const text = save(hasOptional && random.next() < 0.7 ? toggled : rows);
    if (hasOptional || random.next() < 0.3) yield [way, sendOwnBytes(honest, text, random)];
  }
}

function* changeData(honest: Honest, random: Random): Generator<readonly [string, Job]> {
  const [heading = [], ...body] = honest.rows;
  const changes = {
    "exchanged headings": [heading.toReversed(), ...body],
    "a second heading above the first": [heading.toReversed(), ...honest.rows],
    "a heading that starts like a directive": [["sep=", ...heading.slice(0, -1)], ...honest.rows],
    "a shorter heading above the first": [heading.slice(0, -1), ...honest.rows],
    "a row less": honest.rows.toSpliced(random.integer(1, body.length), 1),
  };

  const table = utf8(joinRows(honest.rows));
  for (const [label, rows] of Object.entries(changes))
    yield [label, { ...sendOwnBytes(honest, joinRows(rows), random), table }];
}

/** How else the organizer can depart from a link, whatever the result. */
function* changeOrigin(honest: Honest, random: Random): Generator<readonly [string, Job]> {
  const { rules, pkg, rows } = honest;
  yield ["another account", { pkg, rules: { ...rules, requester: testAddress(7) } }];
  yield ["another result", { pkg, rules, claimedResult: "{}\n" }];

  const resaved = sendOwnBytes(honest, `${joinRows(rows)}\n\n`, random);
  if (rules.program.name === "draw") yield ["the list saved again after its lock", { ...resaved, locked: pkg }];
}

/** A draw's winners depend on its list's bytes, which are free until the lock. For another file, the chances count. */
async function givesSameResult(honest: Job, { pkg }: Job): Promise<boolean> {
  const results = [await run(honest.pkg), await run(pkg)];
  const hasSameArgs = String(pkg.manifest.args) === String(honest.pkg.manifest.args);
  if (honest.rules.program.name !== "draw" || !hasSameArgs) return results[0] === results[1];

  const [announced, changed] = results.map((result = "") => JSON.parse(result));
  return announced.names === changed.names && announced.tickets === changed.tickets;
}

const ROUTES = ["link", "file", "certificate"] as const;

/** Empty if the verdict is green. */
async function listObjections(job: Job, route: (typeof ROUTES)[number]): Promise<readonly string[]> {
  const { rules, pkg, locked = pkg, claimedResult, table } = job;
  const output = Buffer.from((await run(pkg)) ?? assert.fail("The program fails."), "latin1");
  const settled = buildResult(pkg, "everything", output).certificate;
  const certificate = claimedResult === undefined ? settled : { ...settled, result: utf8(claimedResult) };
  const { client, relays, link } = await recordOnLink(rules, certificate, locked);

  const reader = { client: client.public, accepts: { ...market.accepts, table }, knownProviders: market.providers };
  const url = formatLink("https://market.example", link);
  const { results } = await (route === "file"
    ? checkLink(encodeLinkFile(await openLink({ client, relays }, link)), reader)
    : checkLink(url, {
        ...reader,
        relays,
        certificate: route === "link" ? undefined : encodeCertificate(certificate),
      }));

  const [{ verdict, caveats, certificate: shown } = assert.fail()] = results;
  assert.ok(shown !== undefined);
  return verdict === "accepted" ? caveats.map(({ id, reason }) => reason ?? id) : [verdict];
}

// A count can't be announced without its candidates.
const announceable = programs.filter((program) => program.name !== "stv" || takesCandidates(program));

for (const [index, program] of announceable.entries()) {
  test(`a link to ${program.name}@${program.version} is only green for the announced job (seed ${SEED})`, async () => {
    const random = seededRandom(SEED + index);
    const all = getRows(program);

    // A tender's weights name its price. Only a mapping can announce any other optional column.
    const isOptional = listOptional(program).length > 0 && program.name !== "tender";
    const rows = isOptional ? random.pick([all, withoutLastColumn(all)]) : all;
    const needsMapping = listOptional(program).includes(rows[0]?.at(-1) ?? "");
    const honest = await prepareJob(program, rows, needsMapping || random.next() < 0.5, random);

    // Transfers that don't come from a chain always have this caveat.
    const best = program.name === "holder-rewards" ? ["originUnchecked"] : [];
    for (const route of ROUTES) assert.deepEqual(await listObjections(honest, route), best, route);

    const assertNotGreen = async (label: string, job: Job): Promise<void> => {
      const route = random.pick(ROUTES);
      const details = { label, route, mapping: job.rules.mapping, record: readDataNote(job.pkg) };
      assert.notDeepEqual(await listObjections(job, route), best, JSON.stringify(details));
    };

    for (const [label, job] of changeOrigin(honest, random)) await assertNotGreen(label, job);
    for (const change of [changeSettings, changeReading, changeData]) {
      for (const [label, job] of change(honest, random)) {
        const succeeds = (await run(job.pkg)) !== undefined;
        if (succeeds && !(await givesSameResult(honest, job))) await assertNotGreen(label, job);
      }
    }
  });
}

test("a draw from pasted names stays green for a reader who has them in a file", async () => {
  const draw = findProgram("draw") ?? assert.fail();
  const job = await prepareJob(draw, [["name"], ["Ada"], ["Bela"]], false, seededRandom(SEED));

  assert.deepEqual(await listObjections({ ...job, table: utf8("Ada\r\nBela\r\n") }, "link"), []);
  assert.deepEqual(await listObjections({ ...job, table: utf8("Bela\r\nAda\r\n") }, "link"), ["refused"]);
});
