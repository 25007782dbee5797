// Ordinary calls with the comments, file names and headings that a loader might read too much into.
import type { ProgramSource } from "@quorate/sdk/node";
import { type Random, seededRandom } from "@quorate/testkit";
import { type Call, withTable } from "./call.ts";
import { TABLE_JOBS, toSource } from "./table-jobs.ts";

type Language = {
  readonly program: string;
  /** Ways to mention something to no effect. */
  readonly mentions: readonly ((text: string) => string)[];
  /** Prints a file. */
  readonly open: (name: string) => string;
  /** Adds up the files whose names start with a prefix. */
  readonly sum?: (prefix: string) => string;
};

const LANGUAGES: readonly Language[] = [
  {
    program: "main.js",
    mentions: [(text) => `// ${text}`, (text) => `/*\n${text}\n*/`, (text) => `const note = '${text}';`],
    open: (name) => `import fs from "node:fs";\nprint(fs.readFileSync("${name}", "utf8"));`,
    sum: (prefix) => `import fs from "node:fs";
const names = fs.readdirSync(".").filter((name) => name.startsWith("${prefix}"));
print(names.reduce((total, name) => total + Number(fs.readFileSync(name, "utf8")), 0));`,
  },
  {
    program: "main.py",
    mentions: [(text) => `# ${text}`, (text) => `'''\n${text}\n'''`, (text) => `note = '${text}'`],
    open: (name) => `print(open("${name}").read())`,
    sum: (prefix) => `import os\nprint(sum(int(open(n).read()) for n in os.listdir() if n.startswith("${prefix}")))`,
  },
  {
    program: "main.lua",
    mentions: [(text) => `-- ${text}`, (text) => `local note = '${text}'`],
    open: (name) => `print(io.open("${name}"):read("a"))`,
  },
];

const FILE_NAMES = ["Sales YEAR.csv", "export (YEAR).csv", "Q1 report YEAR.txt", "sales-YEAR.csv", "sales_YEAR.csv"];
const FEATURES = ["process.stdin", "__dirname", "createReadStream", 'require("stream")', "import.meta.url", "numpy"];

const PANDAS = `import pandas as pd
sales = pd.Series([1, 2, 4], pd.to_datetime(["2026-01-05", "2026-01-20", "2026-02-03"]))
period = "MS"
print(sales.resample(period).sum().tolist())`;
const PANDAS_MENTIONS = ["", 'state = "ME"', 'pass  # or freq="ME"', `note = 'format="mixed"'`];

const withHeader = (line: string, code: string): string => `# /// script\n# ${line}\n# ///\n${code}`;
const STOCK = 'import pandas as pd\nstock = pd.DataFrame({"units": [3, None]})';

/** Scripts whose Python is in doubt. */
const PYTHONS: Readonly<Record<string, Record<string, string>>> = {
  "a header that asks for a newer Python": { "main.py": withHeader('requires-python = ">=3.12"', "print(7)") },
  "a pinned pandas, with a call that pandas 3 lacks": {
    "main.py": withHeader('dependencies = ["pandas==2.2.3"]', `${STOCK}\nprint(stock.applymap(abs).units.sum())`),
  },
  "a newer pandas, which ignores a chained assignment": {
    "main.py": withHeader(
      'dependencies = ["pandas>=2"]',
      `${STOCK}\nstock["units"].fillna(5, inplace=True)\nprint(stock.units.sum())`,
    ),
  },
  "newer syntax, and a name with spaces": {
    "main.py": 'type Year = int\nprint(open(f"Sales {2026}.csv").read())',
    "Sales 2026.csv": "250",
  },
};

/** Headings of numeric columns, with typical cells. */
const COLUMNS: Readonly<Record<string, readonly (readonly [headings: string[], cells: string[]])[]>> = {
  label: [
    [
      ["Year", "Year built", "Fiscal year", "Year of birth", "Jahr"],
      ["1898", "1954", "2001"],
    ],
    [
      ["Year-month", "Year/month", "Month"],
      ["202601", "202602", "202611"],
    ],
    [
      ["Order No:", "Order #", "Order No.", "Invoice no (internal)", "Order number", "Customer ID"],
      ["10234", "10871", "11002"],
    ],
  ],
  amount: [
    [
      ["Amount", "Hours", "Cost (USD)", "Sales this year", "Rent per year", "No. of units"],
      ["120", "4300", "75"],
    ],
  ],
};

const GUESTS = "name,email\nAda,a@example.org\nBen,b@example.org\nChloe,c@example.org\n";

/** Rows and columns that may or may not reach the program. */
const ROWS: Readonly<Record<string, ProgramSource>> = {
  "masked name": withTable("totals", "group,Email,amount\nAda,a@example.org,130\n***,,7000\nBen,b@example.org,40\n"),
  "starred total": withTable("totals", "group,Site,amount\nAda,N,130\nBen,S,40\n*,,170\n"),
  "lone subtotal": withTable("totals", "group,amount\nMint,4\nMint Total,4\nSoap,9\n"),
  "unused column of a draw with a seed": withTable("draw", GUESTS),
  "unused column of a draw to be locked": { program: "draw", files: { "guests.csv": GUESTS } },
};

const toUnderscores = (name: string): string => name.replaceAll(/[ ()]/g, "_");

/** Generates variations. Every seed covers each language, way of mentioning and heading. */
export function listVariations(seed: number): readonly Call[] {
  const random = seededRandom(seed);
  const pandas = PANDAS_MENTIONS.map((line) => ({ program: "main.py", files: { "main.py": `${line}\n${PANDAS}` } }));

  return [
    ...LANGUAGES.flatMap((language) => varyScripts(language, random)),
    ...pandas.map((source) => ({ origin: "variation: mentions a feature", source })),
    ...Object.entries(PYTHONS).map(([kind, files]) => ({
      origin: `variation: ${kind}`,
      source: { program: "main.py", files },
    })),
    ...varyTables(random),
    ...Object.entries(TABLE_JOBS).map(([name, job]) => ({ origin: `variation: ${name}`, source: toSource(job) })),
    ...Object.entries(ROWS).map(([kind, source]) => ({ origin: `variation: ${kind}`, source })),
  ];
}

function varyScripts({ program, mentions, open, sum }: Language, random: Random): readonly Call[] {
  return mentions.flatMap((mention, index) => {
    // A name without spaces has one spelling, so once per language is enough.
    const plain = index === 0 ? [random.pick(FILE_NAMES.slice(3))] : [];
    return [random.pick(FILE_NAMES.slice(0, 3)), ...plain].flatMap((names) => {
      const [first = "", second = ""] = ["2025", "2026"].map((year) => names.replace("YEAR", year));
      const prefix = toUnderscores(names.slice(0, names.indexOf("YEAR")));
      const vary = (kind: string, text: string, code: string): Call => ({
        origin: `variation: ${kind}`,
        source: { program, files: { [program]: `${mention(text)}\n${code}`, [first]: "100", [second]: "250" } },
      });

      return [
        vary("mentions a feature", random.pick(FEATURES), open(toUnderscores(second))),
        vary("mentions a file", `Reads ${random.pick([first, second])}`, open(toUnderscores(second))),
        ...(sum ? [vary("mentions a file", `Adds up the exports, such as ${second}`, sum(prefix))] : []),
        vary("opens a file as it is named", "Prints a file", open(second)),
        vary("opens a file as it is named", `Was ${toUnderscores(second)}`, open(second)),
      ];
    });
  });
}

function varyTables(random: Random): readonly Call[] {
  const vary = (heading: string, cells: readonly string[]): readonly ProgramSource[] =>
    ["totals", "chart", "statistics"].flatMap((program) => {
      const groups = [
        random.pick(["District", "Team", "Shop"]),
        "North",
        "South",
        program === "chart" ? "West" : "North",
      ];
      const spelling = random.pick([heading.toLowerCase(), heading.toUpperCase()]);
      const layouts = [
        [groups, [heading, ...cells]],
        [[spelling, ...cells], groups],
        [groups, [heading, ...cells], ["Revenue", "15", "27", "350"]],
      ];

      return layouts.map((columns) => {
        const delimiter = random.pick([",", ";"]);
        const lines = groups.map((_, row) => `${columns.map((column) => column[row]).join(delimiter)}\n`);
        return withTable(program, lines.join(""), random.pick(FILE_NAMES).replace("YEAR", "2026"));
      });
    });

  return Object.entries(COLUMNS).flatMap(([kind, columns]) =>
    columns
      .flatMap(([headings, cells]) => headings.flatMap((heading) => vary(heading, cells)))
      .map((source) => ({ origin: `variation: ${kind} heading`, source })),
  );
}
