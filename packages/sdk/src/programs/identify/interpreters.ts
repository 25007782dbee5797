/** An interpreter whose behavior is known: it runs the script that follows its own arguments. */
export type KnownInterpreter = {
  readonly title: string;
  /** Which of `files` is started. */
  readonly program: string;
  /** Arguments before the script's name. */
  readonly args: readonly string[];
  /** CIDs by file name. */
  readonly files: Readonly<Record<string, string>>;
  /** The only engine that it's known on, for one with a launcher. Default: any version of `wasi-p1`. */
  readonly engine?: string;
  /** A built-in folder, which hides a package's folder of the same name. */
  readonly builtIn?: string;
};

const PYTHON = "bafybeibpdyklw5a7ufrk57yyjf2hfga5rmvuz4a5wz44exrjtcuqi7jk2y";
const PANDAS = "bafybeihbcuuwls5kxkyhjqfdndvttrcovd3xpxdmxvx6xnpsscdjhxhl6e";
const PYTHON_3_13 = "bafybeigabz3kf3hw7ihngmbxtwch5jsgrhhawsa6k3rx7hpy6rgoklgs24";
const PANDAS_3_13 = "bafybeidocm7szpkmjgygtkgo3mdkhqfi7s6cwilams3jlljayuancc3kby";
const LAYER = "bafkreie6h6cc56ushkbhgzhuaqtuccuspoinvdpbegelpphrxrtp7wgvei";
/**
 * Each startup script that a Python job can have: the file that its first argument names, then the files that this
 * script reads.
 */
const PYTHON_STARTS: readonly Readonly<Record<string, string>>[] = [
  { "python-start": "bafkreiaqyfyszuztul3foqb54piu6pib74c5qlmyemdkaq3f72ulgsa65u" },
  {
    "python-start-2": "bafkreid4erhjlr3pho7he4nt62f65flprfe3jqt6qy3lz4agaxf4cwkrle",
    "python-layer-2": LAYER,
  },
  {
    "python-start-3": "bafkreihplqiynujconyguwhmc2vmt6bxqyaytlcl6wj5x46h54wzmgydnm",
    "python-layer-2": LAYER,
  },
];

/** Each launcher of one-file scripts that was ever released. */
const JAVASCRIPT_LAUNCHERS: readonly string[] = ["bafkreiekyjar6ckf2ancifssdmumlurrjzlj3insmqdlbbodupqt6ysogq"];
const PYTHON_LAUNCHERS: readonly string[] = ["bafkreifp4aj3ymoe3q6pqtt53mqws7zd6x6c4yfbivm2ekge2bnemesyje"];

const plain = (title: string, program: string, cid: string): KnownInterpreter => ({
  title,
  program,
  args: [],
  files: { [program]: cid },
});

const python = (title: string, program: string, cid: string): readonly KnownInterpreter[] =>
  PYTHON_STARTS.map((start) => ({
    title,
    program,
    args: [`/${Object.keys(start)[0]}`],
    files: { [program]: cid, ...start },
  }));

const launched = (known: KnownInterpreter): readonly KnownInterpreter[] =>
  PYTHON_LAUNCHERS.map((cid) => ({
    ...known,
    args: [...known.args, "quorate-script.py"],
    files: { ...known.files, "quorate-script.py": cid },
    engine: "wasi-p1@1.5.0",
  }));

const PYTHONS: readonly KnownInterpreter[] = [
  ...python("Python 3.11.2", "python-3.11.2.wasm", PYTHON),
  ...python("Python 3.11.2 with numpy and pandas", "python-pandas-1.5.3.wasm", PANDAS),
  plain("Python 3.13.5", "python-3.13.5.wasm", PYTHON_3_13),
  plain("Python 3.13.5 with numpy and pandas", "python-pandas-3.1.2.wasm", PANDAS_3_13),
];

/** Whether a shared file is a launcher, which every checker has. */
export function isLauncher(cid: string): boolean {
  return JAVASCRIPT_LAUNCHERS.includes(cid) || PYTHON_LAUNCHERS.includes(cid);
}

/**
 * Every interpreter that a job can have. Certificates name them, so entries are never removed. The list is duplicated
 * here because `@quorate/runtimes` has 35 MB that a checker doesn't need. test/integration/sdk/interpreters.test.ts
 * keeps the two in sync.
 */
export const knownInterpreters: readonly KnownInterpreter[] = [
  plain("Lua 5.4.4", "lua-5.4.4.wasm", "bafkreihu3fzk4wrsqpolno2tqr6d2sezg2vwu5m3zialmduxangj2ni2bq"),
  {
    ...plain("Ruby 3.4.1", "ruby-3.4.1.wasm", "bafybeieyxgpyuost5fl3npb7b2s7p23kif2z3fhfqamswqa5i47r4tysfm"),
    builtIn: "usr",
  },
  plain("SQLite 3.40.1", "sqlite-3.40.1.wasm", "bafybeiehturko4k5foixhrblp7xps5zkans4zziq7lf46ipvt5aglfejnm"),
  plain("SQLite 3.40.1", "sqlite-3.40.1-2.wasm", "bafybeicm27zrfnfhtq46lf5wymwqdqejlkr2gybn3474pjhtqheojzk5ui"),
  // Python alone would also fit such a job, with the launcher as its script.
  ...PYTHONS.flatMap(launched),
  ...PYTHONS,
  ...JAVASCRIPT_LAUNCHERS.map((cid) => ({
    ...plain("JavaScript", "quorate-script.js", cid),
    engine: "quickjs@0.32.0+10",
  })),
];
