// Changes any part of an honest job but its data, and runs it. If the result changes, so must the verdict.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  equalBytes,
  isQuorateError,
  jobIdOf,
  type Manifest,
  type Package,
  type RunLimits,
  readDataNote,
  shareFile,
  utf8,
  withDataNote,
} from "@quorate/core/internal";
import {
  type Program,
  type ProgramOption,
  programOfHash,
  programs,
  type ReadySetting,
} from "@quorate/programs/internal";
import { engines, runPackage } from "@quorate/sandbox/internal";
import { type CertificateAccepts, checkCertificate, parseCertificate } from "@quorate/sdk";
import { hashRules, identifyProgram, type ProgramFile } from "@quorate/sdk/internal/certificates";
import { packageScript } from "@quorate/sdk/jobs";
import { loadProgram, type TableOptions } from "@quorate/sdk/node";
import { makePackage, type PreparedPackage } from "@quorate/sdk/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import { expectTable, prepareTable, readCells } from "@quorate/tables/internal";
import { type Random, seededRandom } from "@quorate/testkit";
import type { JobPart } from "../../../packages/sdk/src/programs/rules/coverage.ts";
import { examplePackage } from "../../../packages/sdk/src/testing/example-package.ts";
import { packagePlainScript } from "../../support/plain-script.ts";

const SEED = Number(process.env.SEED ?? 54);
const HOLDER = `0x${"1".repeat(40)}`;
const NAMES = ["a.txt", "z.csv", "x.blt", "fs", "lib.lua", "lib.js", "data/a.txt", "dev/stdin", "out/a.js", "tmp/a"];

const VALUES: Readonly<Record<ReadySetting, string>> = {
  candidates: "Ada; Chidi; Daria",
  cap: "510",
  decimal: "comma",
  decimals: "3",
  earlier: "1:500",
  "equal-ranks": "skip",
  exclude: HOLDER,
  for: HOLDER,
  from: "a die",
  least: "400",
  lower: "allow",
  method: "scottish|paasche",
  most: "2",
  "other-text": "end",
  places: "0",
  pool: "7",
  previous: "z.csv",
  price: "2",
  quorum: "3",
  seats: "3",
  seed: "7".repeat(64),
  "skipped-ranks": "0",
  ties: "Daria; Chidi",
  total: "77",
  "total-line": "data",
  tree: "packed",
  twice: "add",
  "weighted-ballots": "public",
  weights: "quality 100 of 100",
  withdrawn: "Ada",
};

type Change = (pkg: Package, random: Random, honest: ProgramFile) => Package;

const edit = (pkg: Package, changes: Partial<Manifest>): Package => ({
  ...pkg,
  manifest: { ...pkg.manifest, ...changes },
});
const listOwnFiles = ({ manifest, files }: Package): string[] =>
  [...files.keys()].filter((name) => manifest.shared?.[name] === undefined);

function rename({ manifest, files }: Package, from: string, to: string): Package {
  const swap = (name: string): string => (name === from && !files.has(to) ? to : name);
  return {
    manifest: { ...manifest, program: swap(manifest.program), args: manifest.args.map(swap) },
    files: new Map([...files].map(([name, bytes]) => [swap(name), bytes])),
  };
}

const changeLimit =
  (name: keyof RunLimits): Change =>
  (pkg, random) => {
    const { limits } = pkg.manifest;
    return edit(pkg, { limits: { ...limits, [name]: Math.ceil(limits[name] * random.pick([0.5, 2])) } });
  };

const changeSetting =
  ({ name, otherwise = " " }: ProgramOption): Change =>
  (pkg, random) => {
    const other = random.pick(VALUES[name as ReadySetting].split("|"));
    const value = random.next() < 0.7 ? other : random.pick(["", otherwise, otherwise.toUpperCase()]);
    return edit(pkg, { args: [`${name}=${value}`, ...pkg.manifest.args.filter((arg) => !arg.startsWith(`${name}=`))] });
  };

const CHANGES: Readonly<Record<Exclude<JobPart, "version">, Change>> = {
  engine: (pkg, random) =>
    edit(pkg, { engine: random.pick(engines.filter(({ name }) => name === pkg.manifest.engine.name)) }),
  program: (pkg, random, { file }) => rename(pkg, file, random.pick(NAMES)),
  args: (pkg, random) =>
    edit(pkg, { args: random.pick([pkg.manifest.args.toReversed(), [...pkg.manifest.args, "x"]]) }),
  env: (pkg, random) => edit(pkg, { env: { [random.pick(["TZ", "LUA_INIT", "QUORATE_ORIGINS_0"])]: "print(2)" } }),
  stdin: (pkg, random) => edit(pkg, { stdin: random.pick(listOwnFiles(pkg)) }),
  tasks: (pkg) => edit(pkg, { tasks: [{ args: [] }] }),
  shared(pkg, random) {
    const [name, bytes] = random.pick([...pkg.files]);
    return edit(pkg, { shared: { ...pkg.manifest.shared, [name]: shareFile(bytes).shared } });
  },
  files(pkg, random) {
    const name = random.pick(NAMES);
    const added = { ...pkg, files: new Map([[name, utf8("print(3)")], ...pkg.files]) };
    return random.pick([added, rename(pkg, random.pick(listOwnFiles(pkg)), name)]);
  },
  fuel: changeLimit("fuel"),
  memoryBytes: changeLimit("memoryBytes"),
  outputBytes: changeLimit("outputBytes"),
  wallTimeMs: changeLimit("wallTimeMs"),
};

/** Undefined if two changes contradict each other, so that no provider would take the job. */
function prepare(pkg: Package): PreparedPackage | undefined {
  try {
    return makePackage(pkg);
  } catch (error) {
    if (isQuorateError(error)) return undefined;
    throw error;
  }
}

/** Tries each change alone, then some pairs. Returns how many changed the result. */
async function tryChanges(honest: Package, random: Random, changes: readonly Change[], pairs: number): Promise<number> {
  const market = mockJobMarket();
  const check = async (prepared: PreparedPackage, required: Partial<CertificateAccepts>) => {
    const accepts = { ...market.accepts, providers: market.providers, requester: market.requester, ...required };
    return await checkCertificate(market.certificate("", { prepared }), { client: market.client, accepts });
  };

  const program = identifyProgram(honest) as ProgramFile;
  const rules = hashRules(honest).hash;
  const expected = await runPackage(honest);
  assert.equal(expected.kind, "ok");
  const before = await check(makePackage(honest), { rules });
  // A typed seed and a list of holders without an origin have their own caveats.
  const isQualified = ["draw", "holder-rewards"].includes(programOfHash(program.sha256)?.name ?? "");
  assert.equal(before.verdict, "accepted");
  if (!isQualified) assert.deepEqual(before.caveats, []);

  let count = 0;
  const combined = Array.from({ length: pairs }, () => [random.pick(changes), random.pick(changes)]);
  for (const steps of [...changes.map((change) => [change]), ...combined]) {
    const prepared = prepare(steps.reduce((pkg, change) => change(pkg, random, program), honest));
    const run = prepared && (await runPackage(prepared.package));
    if (prepared === undefined || run?.kind !== "ok" || equalBytes(run.output, expected.output)) continue;

    count += 1;
    const { manifest, files } = prepared.package;
    const what = `seed ${SEED}: ${JSON.stringify(manifest)} with ${[...files.keys()]}`;
    const strict = await check(prepared, { rules });
    const hasOtherSeed = program.args.some((arg) => /^(seed|from)=/.test(arg) && !manifest.args.includes(arg));
    assert.match(strict.sentence, hasOtherSeed ? /^Not accepted|typed the seed/ : /^Not accepted/, what);

    // Without the hash, only going back to a ready program's defaults may leave no caveat.
    const loose = await check(prepared, { program: program.sha256 });
    assert.notDeepEqual([loose.facts, loose.ruleFacts], [before.facts, before.ruleFacts], what);
    if (loose.verdict === "accepted" && loose.caveats.length === 0) {
      const plain = await runPackage(edit(honest, { args: [] }));
      assert.deepEqual(plain.kind === "ok" && plain.output, run.output, what);
    }
  }
  return count;
}

/** Without spare columns or unsorted ballots, whose caveat would hide a missing one. */
async function loadPlainExample(program: Program): Promise<Package> {
  const pkg = await examplePackage(program);
  const { file, text, options: settings } = program.example;
  const cells = await readCells(utf8(text), { expected: expectTable(program, settings) });
  const { input } = prepareTable(cells, program, { settings, alwaysCopy: true });
  const isPlain = input === undefined || (input.mapping.ignore.length === 0 && input.ballots === undefined);
  return isPlain ? pkg : { ...pkg, files: new Map(pkg.files).set(file, input.bytes) };
}

for (const [index, program] of programs.entries()) {
  test(`no change to a job of ${program.name}@${program.version} alters its result unnoticed (seed ${SEED})`, async () => {
    const changes = [...Object.values(CHANGES), ...program.options.map(changeSetting)];
    const count = await tryChanges(await loadPlainExample(program), seededRandom(SEED + index), changes, 2);
    assert.ok(count > 0);
  });
}

/** Runs a job, and checks its certificate. */
async function runAndCheck(
  market: ReturnType<typeof mockJobMarket>,
  pkg: Package,
  required: Partial<CertificateAccepts>,
) {
  const run = await runPackage(pkg);
  assert.equal(run.kind, "ok");

  const accepts = { ...market.accepts, providers: market.providers, requester: market.requester, ...required };
  const certificate = market.certificate(run.output, { prepared: makePackage(pkg) });
  const { verdict, caveats } = await checkCertificate(certificate, { client: market.client, accepts });
  return { output: new TextDecoder().decode(run.output), isGreen: verdict === "accepted" && caveats.length === 0 };
}

test("no choice of origins for the same data gives a second result without a caveat", async () => {
  const market = mockJobMarket();
  const settle = () => {
    const { request, resultKey } = parseCertificate(market.certificate("Yes"));
    return { version: 1, kind: "job", jobId: jobIdOf(request, market.accepts), resultKey } as const;
  };
  const [first, second, third] = [settle(), settle(), settle()];

  const source = { program: "main.js", files: { "main.js": "print(Math.random())" } };
  const plain = await loadProgram({ ...source, files: { ...source.files, "0.csv": "Yes", "1.csv": "Yes" } });
  const jobs = [plain];
  for (const pair of [
    [first, second],
    [second, first],
    [first, third],
  ]) {
    const origins = pair.map((origin, index) => ({
      origin: { ...origin, file: `${index}.csv` },
      bytes: utf8("Yes"),
      description: "",
    }));
    jobs.push(await loadProgram(source, { origins }));
  }

  const rules = hashRules(plain).hash;
  for (const [origins, expected] of [
    [undefined, [0]],
    [[first, second], []],
    [[{ ...first, file: "0.csv" }, second], [1]],
  ] as const) {
    const runs = [];
    for (const job of jobs) runs.push(await runAndCheck(market, job, { rules, origins }));
    assert.equal(new Set(runs.map(({ output }) => output)).size, jobs.length);
    assert.deepEqual(
      runs.flatMap(({ isGreen }, index) => (isGreen ? index : [])),
      expected,
    );
  }
});

const NET = { version: 1, columns: { group: "group", amount: "Net" }, ignore: ["amount"] } as const;
const PAID = {
  version: 1,
  columns: { group: "group", amount: "amount" },
  where: { Status: { keep: ["Paid"], skip: ["Failed"], public: true } },
  ignore: [],
} as const;
const ETHER = { ...PAID, where: { token: { keep: ["ETH"], skip: ["USDC"], public: true } } } as const;

/** Published files, each with the options that were announced for it. */
const ORIGINALS: readonly (readonly [(a: number, b: number) => string, TableOptions])[] = [
  [(a, b) => `group,amount\nNorth,${a}\nSouth,${b}\nTotal,${a + b}\n`, { skipLines: [4] }],
  [(a, b) => `group,amount\nNorth,${a}\nSouth,${b}\nTotal,${a + b}\n`, { keepLines: [4] }],
  [(a, b) => `group,amount,token\nGrants,${a},ETH\nGrants,${b},USDC\nFees,3,ETH\n`, { mapping: ETHER }],
  [(a, b) => `group,amount,Net\nNorth,${a},${a - 7}\nSouth,${b},${b - 9}\n`, { mapping: NET }],
  [(a, b) => `group,amount,Status\nNorth,${a},Paid\nSouth,${b},Failed\nWest,3,Paid\n`, { mapping: PAID }],
  [(a, b) => `group;amount\nNorth;1.${a}\nSouth;${b}\n`, { decimal: "." }],
  [(a, b) => `group,amount\n13.05.2026,${a}\n2026-05-13,${b}\n`, {}],
];
const READINGS: readonly TableOptions[] = [
  ...ORIGINALS.map(([, options]) => options),
  { columns: { amount: "" } },
  { where: { token: "ETH" } },
  { where: { group: "North" } },
  { where: { Status: ["Paid", "Failed"] } },
  { mapping: { ...PAID, where: { Status: { keep: ["Paid", "Failed"], public: true } } } },
  { mapping: { version: 1, columns: { group: "group" }, ignore: ["amount"] } },
  { decimal: "," },
];

test(`one published file and one rules hash give only one result without a caveat (seed ${SEED})`, async (t) => {
  const market = mockJobMarket();
  const random = seededRandom(SEED);
  const empty = await loadProgram({ program: "totals" });
  let changed = 0;

  for (const [write, announced] of ORIGINALS) {
    const text = write(random.integer(101, 499), random.integer(501, 999));
    const table = utf8(text);
    const read = (options: TableOptions) =>
      loadProgram({ program: "totals", files: { "t.csv": table }, table: options });
    const rules = hashRules(await loadProgram({ program: "totals", table: announced })).hash;

    const honest = await read(announced);
    const expected = await runAndCheck(market, honest, { rules, table });
    assert.ok(expected.isGreen && (await runAndCheck(market, honest, { rules })).isGreen, text);

    // An organizer can choose other options, or skip the table reader.
    const raw = { ...empty, files: new Map(empty.files).set("t.csv", table) };
    const jobs: Package[] = [raw, edit(raw, { args: ["total-line=data"] })];
    for (const options of [...READINGS, { ...random.pick(READINGS), ...random.pick(READINGS) }])
      await read(options).then(
        (pkg) => jobs.push(pkg),
        (error) => assert.ok(isQuorateError(error), error),
      );

    for (const job of jobs) {
      const run = await runPackage(job);
      if (run.kind !== "ok" || equalBytes(run.output, utf8(expected.output))) continue;

      changed += 1;
      const what = `${JSON.stringify(job.manifest)} for ${text}`;
      assert.ok(!(await runAndCheck(market, job, { rules })).isGreen, what);

      // They can also drop the job's note, or forge it.
      for (const note of [readDataNote(job), undefined, readDataNote(honest)])
        assert.ok(!(await runAndCheck(market, withDataNote(job, note), { rules, table })).isGreen, what);
    }
  }

  t.diagnostic(`${changed} changed results`);
  assert.ok(changed >= ORIGINALS.length);
});

test(`data never runs as code without a caveat (seed ${SEED})`, async () => {
  const market = mockJobMarket();
  const random = seededRandom(SEED);
  const forms = [
    "import~@",
    'import~*~as v from~@ with { type: "json" }',
    "export~{}~from~@",
    "await import~(~@~)",
    "require~(~@~)",
    "[@].map(require~)",
  ];
  const paths = ['"./v.txt"', "'./v.txt'", '"./v\\x2etxt"', '"./\\u0076.txt"', '"./v.t\\\nxt"'];
  const gaps = ["", " ", "\n", '/* "; */', "// it's (\n"];

  for (const [index, form] of [...forms, ...forms, ...forms].entries()) {
    const source = form.replace("@", random.pick(paths)).replaceAll("~", () => random.pick(gaps));
    const withData = (text: string) => ({
      program: "main.js",
      files: { "main.js": source, "v.txt": text },
      localFiles: false,
    });
    const [announced, swapped] = [withData(""), withData('print("code")')];
    const requireCaught = async (load: (source: typeof swapped) => Promise<Package>): Promise<void> => {
      const found = await runAndCheck(market, await load(swapped), { rules: hashRules(await load(announced)).hash });
      assert.deepEqual(found, { output: "code\n", isGreen: false }, source);
    };

    // A requester can leave the launcher out.
    await requireCaught(packagePlainScript);
    if (index >= forms.length) continue;

    // The loader makes a file that is imported by its name code, which the hash covers.
    if (!form.startsWith("[")) await requireCaught(loadProgram);

    // A one-file script's launcher runs no data.
    const oneFile = packageScript({ script: source, files: { "v.txt": 'print("code")' } });
    assert.equal((await runPackage(oneFile as Package)).kind, "failed", source);
  }
});

// Random numbers depend on nearly everything in a job.
const SCRIPTS = {
  "main.js": "print(Math.random(), Date.now(), quorate.files.names());",
  "main.lua": 'print(arg[0], os.time(), io.read("a"), math.random(1e9))',
};

for (const [program, source] of Object.entries(SCRIPTS)) {
  test(`no change to the job of ${program} alters its result unnoticed (seed ${SEED})`, async (t) => {
    const honest = await loadProgram({ program, files: { [program]: source, "votes.csv": "Yes\n" } });
    const count = await tryChanges(honest, seededRandom(SEED), Object.values(CHANGES), 20);
    t.diagnostic(`${count} changed results`);
    assert.ok(count >= 10);
  });
}
