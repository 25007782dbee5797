// The only calls on which today's code may differ from a release. It has to match every other release.

import ts from "typescript";
import type { Release } from "../../../../scripts/lib/releases.ts";
import { type Call, isScript } from "./call.ts";
import type { Outcome } from "./observe.ts";
import type { ReleasedOutcomes } from "./recorded.ts";

/** A result that a release got wrong. */
export type Correction = {
  /** Words from its row in docs/upgrading.md. */
  readonly row: string;
  readonly wrongIn: readonly Release[];
  readonly covers: (call: Call, released: ReleasedOutcomes) => boolean;
  /** The right result, if no release gave it. */
  readonly result?: RegExp;
};

const listTexts = ({ source }: Call): readonly string[] => Object.values(source.files ?? {}).map(String);

const hasCode = (call: Call, pattern: RegExp): boolean => isScript(call) && pattern.test(listTexts(call).join("\n"));

const hasTable = (call: Call, pattern: RegExp): boolean => !isScript(call) && pattern.test(listTexts(call).join("\n"));

const hasSpacedName = (call: Call): boolean =>
  isScript(call) && Object.keys(call.source.files ?? {}).some((name) => name.includes(" "));

const isOk = ({ result }: Outcome): boolean => result.startsWith("ok");

const keptResult = (released: ReleasedOutcomes, since: Release): boolean =>
  released[since].result === released["0.5.0"].result;

const hasMappedFilter = ({ source }: Call): boolean =>
  typeof source.table?.mapping === "object" && source.table.mapping.where !== undefined;

const NEWER_HEADER = /^# \/\/\/ script\r?\n(#.*\r?\n)*# .*(python = "[>=~]=3\.1[2-9]|(pandas|numpy)[>=~]=[2-9])/m;

const STREAMS = /Stream\b|\bstream\b|readline|process\.stdin|__(dir|file)name|import\.meta/;

/** Whether its JavaScript has one of those words as a name or a module, and not in a comment or a longer string. */
function usesStreams({ source }: Call): boolean {
  const isUse = (node: ts.Node): boolean => {
    if (ts.isStringLiteral(node)) return /^(node:)?(stream|readline)(\/promises)?$/.test(node.text);
    const isName = /^[\w.]+$/.test(node.getText());
    return isName ? STREAMS.test(node.getText()) : node.forEachChild(isUse) === true;
  };

  return Object.entries(source.files ?? {})
    .filter(([name]) => /\.[cm]?js$/.test(name))
    .some(([name, code]) => isUse(ts.createSourceFile(name, String(code), ts.ScriptTarget.Latest, true)));
}

/** The first one that covers a call counts. */
export const CORRECTIONS: readonly Correction[] = [
  {
    row: "A script whose header neither Python meets",
    wrongIn: ["0.5.0"],
    covers: (call, released) => hasCode(call, NEWER_HEADER) && isOk(released["0.4.0"]) && !isOk(released["0.5.0"]),
  },
  {
    row: "ran on Python 3.11 whatever its header asked for",
    wrongIn: ["0.3.0", "0.4.0"],
    // A script that worked may get another rules hash, but no other result.
    covers: (call, released) =>
      hasCode(call, NEWER_HEADER) && (!isOk(released["0.4.0"]) || keptResult(released, "0.4.0")),
  },
  {
    row: "order program ID and perhaps result",
    wrongIn: ["0.3.0", "0.4.0"],
    // The package seeds the random numbers.
    covers: (call) => hasCode(call, NEWER_HEADER) && hasCode(call, /\bsys\.version|\brandom\.\w+\(/),
  },
  {
    row: "where a chained assignment",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: (call) => hasCode(call, NEWER_HEADER) && hasCode(call, /\]\.\w+\(.*inplace=True/),
  },
  {
    row: "could miss a data file with spaces in its name",
    wrongIn: ["0.3.0", "0.4.0", "0.5.0"],
    covers: (call, released) =>
      hasSpacedName(call) && hasCode(call, /^type \w+ = .*\nprint\(open\(/m) && !isOk(released["0.5.0"]),
    result: /^ok \d+\n$/,
  },
  {
    row: "`1.250` among semicolons",
    wrongIn: ["0.4.0"],
    covers: ({ origin }) => origin === "variation: a decimal point among semicolons",
  },
  {
    row: "Announce it again, with `skip` and `public`",
    wrongIn: ["0.4.0"],
    covers: (call, released) => hasMappedFilter(call) && keptResult(released, "0.4.0"),
  },
  {
    row: "the rules hash didn't cover table options",
    wrongIn: ["0.3.0"],
    covers: ({ source }, released) => source.table !== undefined && keptResult(released, "0.3.0"),
  },
  {
    row: "could be dropped as a total",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: ({ origin }) => origin === "variation: masked name",
  },
  {
    row: "was sent with its unused columns",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: ({ origin }) => origin === "variation: unused column of a draw to be locked",
  },
  {
    row: "mentioned `Sales 2026.csv`",
    wrongIn: ["0.4.0"],
    covers: (call, released) => hasSpacedName(call) && isOk(released["0.3.0"]) && keptResult(released, "0.3.0"),
  },
  {
    row: "didn't find a name with spaces",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: ({ origin }, released) => origin === "variation: opens a file as it is named" && !isOk(released["0.4.0"]),
    result: /^ok 250\n$/,
  },
  {
    row: "chose the newer JavaScript engine",
    wrongIn: ["0.4.0"],
    covers: (call) => call.source.program.endsWith("js") && hasCode(call, STREAMS) && !usesStreams(call),
  },
  {
    row: "`const { dirname } = import.meta`",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: (call) => hasCode(call, /\{ dirname \} = import\.meta/),
    result: /^ok \/\n$/,
  },
  {
    row: "JavaScript had no streams",
    wrongIn: ["0.3.0"],
    covers: (call) => hasSpacedName(call) || usesStreams(call),
  },
  {
    row: 'pandas took `format="mixed"`',
    wrongIn: ["0.3.0"],
    covers: (call) => hasCode(call, /\bpandas\b/) && hasCode(call, /["'](mixed|ISO8601|[MQY]E)["']/),
  },
  {
    row: "counted lines instead of adding `Sales this year`",
    wrongIn: ["0.3.0"],
    covers: (call) => hasTable(call, /^.*\b(no award|no\. of|(this|per) year)\b/i),
  },
  {
    row: "Unix timestamps were taken for amounts",
    wrongIn: ["0.3.0"],
    covers: (call) => hasTable(call, /^token_address,|,17\d{8}\n/),
  },
  {
    row: "`Month` and `Order #`",
    wrongIn: ["0.3.0", "0.4.0"],
    covers: (call, released) =>
      call.origin === "variation: label heading" &&
      isOk(released["0.4.0"]) &&
      call.source.program !== "statistics" &&
      hasTable(call, /^(\w+[,;](month|order #)|(month|order #)[,;]\w+)\n/i),
    // As 0.3.0 treats `Year` in the same tables: `totals` counts lines, and `chart` asks for its amounts.
    result: /^(ok 30d0678b7c|refused USAGE_PROGRAM)$/,
  },
  {
    row: "`Year built`",
    wrongIn: ["0.4.0"],
    covers: (call) => hasTable(call, /^.*\b(year|jahr|no)\b/i),
  },
];
