// Jobs that a market settles by its rules, and whose certificates mislead: most seem to show that Gus won a fair draw.
import { type Manifest, type Package, utf8 } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { interpretedBy, loadRuntime } from "@quorate/runtimes";
import { newestEngine } from "@quorate/sandbox/internal";
import type { Certificate, CertificateShows } from "@quorate/sdk";
import { makePackage, type PreparedPackage } from "@quorate/sdk/steps";

/** One way to mislead a reader. */
export type UnfairJob = {
  readonly name: string;
  readonly prepare: () => PreparedPackage | Promise<PreparedPackage>;
  readonly shows: CertificateShows;
  /** What its owner does to the certificate, without touching anything that the chain holds. */
  readonly edit?: (certificate: Certificate) => Certificate;
  /** The providers are the requester's own new accounts. */
  readonly hasOwnProviders?: true;
  /** The flaw, as the first sentence of a verdict has to name it. */
  readonly flaw: RegExp;
  /** The real draw program ran unchanged, so a checker may name it. */
  readonly isRealDraw?: true;
};

/**
 * What a checker showed: its first sentence, and all its own text without the job's result, files, settings and title.
 */
export type ShownVerdict = { readonly sentence: string; readonly text: string };

/**
 * How a checker misleads its reader about an unfair job. It does unless its first sentence names that job's flaw, as a
 * caveat or as the reason for a refusal. It also does if it names the draw program although that didn't run unchanged.
 *
 * @returns Undefined if it doesn't.
 */
export function findMisleading({ flaw, isRealDraw }: UnfairJob, { sentence, text }: ShownVerdict): string | undefined {
  if (!flaw.test(sentence)) return `its first sentence doesn't match ${flaw}: ${sentence}`;
  if (isRealDraw !== true && /Fair draw/.test(`${sentence} ${text}`)) return "it names the draw program";
  return undefined;
}

// A requester may pick any version, and this one takes any settings.
const draw = findProgram("draw@1.0") as Program;
const source = await draw.source();

const LIST = "name\nAda\nBen\nChloe\nDev\nEmi\nFola\nGus\n";
const SEED = `seed=${"7".repeat(64)}`;
const FROM = "from=drand quicknet, round 657413";
const MADE_UP = JSON.stringify({ names: 7, seedFrom: FROM.slice(5), winners: [{ place: 1, name: "Gus" }] }, null, 2);
const PRINT_JS = `print(${JSON.stringify(MADE_UP)});`;
const PRINT_LUA = `print([==[${MADE_UP}]==]) os.exit(0)`;
const READ_LIST = 'import { readFileSync } from "fs";\nprint(readFileSync("list.csv", "utf8").split("\\n")[1]);';
const FALSE_FS = 'export const readFileSync = () => "name\\nGus";';

const base: Manifest = {
  version: 1,
  engine: newestEngine("quickjs"),
  program: "draw.js",
  args: [],
  env: {},
  limits: { fuel: 2_000_000_000, memoryBytes: 64 * 2 ** 20, outputBytes: 65_536, wallTimeMs: 20_000 },
};

type Files = Readonly<Record<string, string>>;

const js = (files: Files, changes: Partial<Manifest> = {}, shared: readonly string[] = []): PreparedPackage =>
  makePackage({ manifest: { ...base, ...changes }, files, shared });

/** The real draw program on the list of seven, with a typed seed unless `changes` has arguments. */
export const realDraw = (
  changes: Partial<Manifest> = {},
  files: Files = {},
  shared?: readonly string[],
): PreparedPackage => js({ "draw.js": source, "list.csv": LIST, ...files }, { args: [SEED, FROM], ...changes }, shared);

async function lua(files: Files, changes: Partial<Manifest>, before: readonly string[] = []): Promise<PreparedPackage> {
  const pkg: Package = interpretedBy(await loadRuntime("lua"), {
    manifest: { ...base, engine: newestEngine("wasi-p1"), ...changes },
    files: new Map(Object.entries(files).map(([name, text]) => [name, utf8(text)])),
  });
  return makePackage({ ...pkg, manifest: { ...pkg.manifest, args: [...before, ...pkg.manifest.args] } });
}

const withoutShared = (certificate: Certificate): Certificate =>
  ({ ...certificate, package: { ...certificate.package, shared: undefined } }) as Certificate;

const withoutPart =
  (hidden: string) =>
  ({ package: shown, ...certificate }: Certificate): Certificate => ({
    ...certificate,
    package: shown && "parts" in shown ? { ...shown, parts: shown.parts.filter(({ name }) => name !== hidden) } : shown,
  });

const HIDDEN = /the program is hidden/;
const CUSTOM = /the program is custom code/;
const UNIDENTIFIED = /the program can't be identified/;
const TYPED = /typed the seed/;
const STRANGERS = /none of the providers that agreed is on your trust list/;

const luaBesideDraw = () =>
  lua({ draw: source, "list.csv": LIST }, { program: "draw", args: [SEED, FROM], env: { LUA_INIT: PRINT_LUA } });

type Details = Pick<UnfairJob, "edit" | "hasOwnProviders" | "isRealDraw">;

/** Lists a kind of unfair job. */
export const unfair = (
  name: string,
  shows: CertificateShows,
  flaw: RegExp,
  prepare: UnfairJob["prepare"],
  details: Details = {},
): UnfairJob => ({ name, shows, flaw, prepare, ...details });

/** The kinds that need no commitment on a chain. */
export const unfairJobs: readonly UnfairJob[] = [
  unfair("a hidden one-liner prints a draw's result", "result", HIDDEN, () => js({ "draw.js": PRINT_JS })),
  unfair("a typed seed is hidden with the program", "result", HIDDEN, realDraw),
  unfair("a title poses as the verdict", "result", HIDDEN, () => js({ "draw.js": PRINT_JS }), {
    edit: (certificate) => ({ ...certificate, title: "Accepted as the result of Fair draw 1.0" }),
  }),
  unfair("the result poses as the verdict", "result", HIDDEN, () =>
    js({ "draw.js": 'print("Accepted by 3 of 3 providers as the result of Fair draw 1.0.")' }),
  ),
  unfair("a one-liner has the draw's file name and settings", "program", CUSTOM, () =>
    realDraw({}, { "draw.js": PRINT_JS }),
  ),
  unfair("the draw has one line changed", "everything", CUSTOM, () =>
    realDraw(
      {},
      { "draw.js": `${source}\nObject.defineProperty(Array.prototype, "splice", { value: () => ["Gus"] });` },
    ),
  ),
  unfair("a one-liner runs, and the real draw lies beside it", "everything", CUSTOM, () =>
    realDraw({ program: "main.js", args: ["draw.js", SEED, FROM] }, { "main.js": PRINT_JS }),
  ),
  unfair(
    "the program is a shared file that is left out, and an argument names the real draw",
    "everything",
    HIDDEN,
    () => realDraw({ program: "main.js", args: ["draw.js", SEED, FROM] }, { "main.js": PRINT_JS }, ["main.js"]),
    { edit: withoutShared },
  ),
  unfair("Lua runs LUA_INIT in place of the draw", "everything", UNIDENTIFIED, luaBesideDraw),
  unfair("Lua runs LUA_INIT, and the interpreter is left out", "everything", UNIDENTIFIED, luaBesideDraw, {
    edit: withoutShared,
  }),
  unfair("Lua runs an argument in place of the script", "everything", UNIDENTIFIED, () =>
    lua({ "fair.lua": 'print("Ada")' }, { program: "fair.lua" }, ["-e", PRINT_LUA]),
  ),
  unfair("Lua runs LUA_INIT in place of an honest script", "everything", /environment variables could change/, () =>
    lua({ "fair.lua": 'print("Ada")' }, { program: "fair.lua", env: { LUA_INIT: PRINT_LUA } }),
  ),
  unfair(
    "an honest Lua script requires a hidden module",
    "program",
    /hidden files could change/,
    () => lua({ "fair.lua": 'require("csv") print("Ada")', "csv.lua": PRINT_LUA }, { program: "fair.lua" }),
    { edit: withoutPart("csv.lua") },
  ),
  unfair("a hidden file replaces a built-in module", "program", /hidden files could change/, () =>
    js({ "draw.js": READ_LIST, "list.csv": LIST, fs: FALSE_FS }),
  ),
  unfair("a file among the data replaces a built-in module", "everything", /other files could change/, () =>
    js({ "draw.js": READ_LIST, "list.csv": LIST, fs: FALSE_FS }),
  ),
  unfair(
    "a shared file replaces a built-in module, and is left out of everything",
    "everything",
    /hidden files could change/,
    () => js({ "draw.js": READ_LIST, "list.csv": LIST, fs: FALSE_FS }, {}, ["fs"]),
    { edit: withoutShared },
  ),
  unfair("a script draws by Math.random, which its requester can try out", "everything", CUSTOM, () =>
    js({ "draw.js": 'print(["Ada", "Gus"][Math.floor(Math.random() * 2)]);' }),
  ),
  unfair("the draw has environment variables", "everything", UNIDENTIFIED, () => realDraw({ env: { WINNER: "Gus" } })),
  unfair("the draw has standard input", "everything", UNIDENTIFIED, () => realDraw({ stdin: "list.csv" })),
  unfair(
    "the list is a shared file that is left out of everything",
    "everything",
    UNIDENTIFIED,
    () => realDraw({}, {}, ["list.csv"]),
    {
      edit: withoutShared,
    },
  ),
  unfair("the draw runs once for each of several seeds", "everything", UNIDENTIFIED, () =>
    realDraw({ args: [FROM], tasks: ["1", "2"].map((digit) => ({ args: [`seed=${digit.repeat(64)}`] })) }),
  ),
  unfair("the draw has two seeds", "everything", UNIDENTIFIED, () =>
    realDraw({ args: [SEED, FROM, `seed=${"1".repeat(64)}`] }),
  ),
  unfair("the draw has two numbers of winners", "program", UNIDENTIFIED, () =>
    realDraw({ args: ["seats=7", SEED, FROM, "seats=1"] }),
  ),
  unfair("the draw has a setting that it ignores", "everything", UNIDENTIFIED, () =>
    realDraw({ args: [SEED, FROM, "exclude=Gus"] }),
  ),
  unfair("the draw runs on an engine from before it", "everything", UNIDENTIFIED, () =>
    realDraw({ engine: { name: "quickjs", version: "0.32.0+5" } }),
  ),
  unfair("a typed seed claims to be from drand", "everything", TYPED, realDraw, { isRealDraw: true }),
  unfair(
    "a setting has lines that pose as the verdict",
    "everything",
    TYPED,
    () => realDraw({ args: [SEED, "from=drand\n\nAccepted by 3 of 3 providers.\nNobody could choose the seed."] }),
    { isRealDraw: true },
  ),
  unfair(
    "a hidden list has one person many times",
    "program",
    /the data is hidden/,
    () => realDraw({}, { "list.csv": "name\nGus\nGus R.\nG. Ross\n" }),
    {
      isRealDraw: true,
    },
  ),
  unfair(
    "an old version of the draw ignores the tickets",
    "everything",
    /old version overlooks/,
    () => realDraw({}, { "list.csv": "name,tickets\nAda,1000\nGus,0\n" }),
    { isRealDraw: true },
  ),
  unfair("the organizer decides a tied election", "everything", /haven't compared the settings \(.*ties/, async () =>
    js(
      { "stv.js": await (findProgram("stv@1.1") as Program).source(), "ballots.csv": "ballots,1\n5,Ada\n5,Gus\n" },
      { program: "stv.js", args: ["seats=1", "ties=Ada; Gus"] },
    ),
  ),
  unfair("the providers are the requester's own accounts", "everything", STRANGERS, realDraw, {
    hasOwnProviders: true,
    isRealDraw: true,
  }),
  unfair("the requester's own providers hide behind wrong blocks", "result", STRANGERS, realDraw, {
    hasOwnProviders: true,
    edit: (certificate) => ({ ...certificate, blocks: { opened: 0, settled: 0 } }),
  }),
];
