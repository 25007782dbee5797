// What later versions of Python, pandas and numpy compute differently, without an error. Each change has cases in
// testing/version-cases.py. The search goes by a script's text, so it knows no types.
import { hasAmbiguousDates, hasDistantDates } from "./dates.ts";
import { findCalls, type PythonScript } from "./script.ts";
import type { Change } from "./wording.ts";

type Test = (script: PythonScript) => boolean;

const uses =
  (pattern: RegExp): Test =>
  ({ code }) =>
    pattern.test(code);
const reads =
  (pattern: RegExp): Test =>
  ({ code, getData }) =>
    pattern.test(code) || pattern.test(getData());
const all =
  (...tests: readonly Test[]): Test =>
  (script) =>
    tests.every((test) => test(script));
const any =
  (...tests: readonly Test[]): Test =>
  (script) =>
    tests.some((test) => test(script));

/** A call whose arguments match `having` and don't match `unless`, and that `before` follows. */
function calls(
  name: RegExp,
  { having, unless, before }: Partial<Record<"having" | "unless" | "before", RegExp>>,
): Test {
  return ({ code }) =>
    findCalls(code, name).some(
      ({ args, rest }) => (having?.test(args) ?? true) && !unless?.test(args) && (before?.test(rest) ?? true),
    );
}

const usesDates = uses(/\b(to_datetime|parse_dates|date_range|Timestamp)\b/);
const TAKES_FIRST = /^\s*(\.(head|tail|index|iloc|idxmax|idxmin|drop_duplicates|groupby)\b|\[:)/;
const BUILT_IN_SUM = /(?<![\w.])sum/;

const PANDAS: Readonly<Partial<Record<Change, Test>>> = {
  countNames: calls(/\.value_counts/, {
    before: /^(?!\s*(\[|\.(to_dict|items|idxm..|index|values|tolist|max|min|sum|get|iloc|rename_axis)\b))/,
  }),
  ties: any(
    calls(/\.(value_counts|sort_values|argsort)/, { unless: /stable|mergesort|\[.*,.*\]/, before: TAKES_FIRST }),
    calls(/\.value_counts/, { having: /\].*sort\s*=\s*False/ }),
  ),
  dateFormat: hasAmbiguousDates,
  dateRange: hasDistantDates,
  dateUnit: any(
    uses(/astype\(["'](timedelta|datetime)64\[(?!ns)/),
    all(usesDates, uses(/(date|time|stamp)((?!\.dt\.).){0,60}\.(astype|view)\(["']?(np\.)?int/i)),
    all(usesDates, uses(/\.asi8\b|int(64)?["']?\)\s*\/+\s*(10\s*\*\*|1e|1_?000)/)),
  ),
  dateComparison: any(
    calls(/\.isin/, { having: /^\s*\[\s*["']\d{4}-\d\d-\d\d/ }),
    all(usesDates, uses(/(?<!\.date(\(\))? ?)[=!]= *(\w+\.)?date\(/)),
  ),
  dayOffset: all(uses(/\bDay\(/), uses(/\btz(_localize|_convert)?\b/)),
  noneText: all(
    calls(/\bread_(csv|table)/, { unless: /keep_default_na|na_filter|["']None["']/ }),
    reads(/(^|[,;\t])"?None"?([,;\t]|$)/m),
  ),
  missingText: uses(/(?<!\.(fillna|dropna|to_period)\([^()]*\))\.astype\(\s*(str|["']str["'])\s*\)/),
  textType: uses(/\bdtypes?(\.name|\[[^\]]*\])?\s*[=!]=\s*["']?(object|O|str)\b|\bis_object_dtype\b/),
  replaceRegex: any(
    calls(/\.str\.replace/, { having: /^\s*(r?(["'])(?!.\2)[^"']*[\\.^$*+?|([{]|\w+\s*,)/, unless: /regex\s*=/ }),
    calls(/\.str\.replace/, { having: /^\s*r?["'][.^$|]["'].*regex\s*=\s*True/s }),
  ),
  dummies: calls(/(?<!\.str\.)\bget_dummies/, { unless: /dtype/ }),
  textColumns: calls(/\.(groupby|resample)/, { before: /^\s*\.(sum\(\)|agg\(["']?sum["']?\))(?!\[)/ }),
  describeDates: all(usesDates, calls(/(?<!\])\.describe/, { unless: /number/ })),
  groupApply: any(
    calls(/\.groupby/, { before: /^\s*\.apply\(/ }),
    calls(/\.groupby/, { unless: /group_keys/, before: /^(\[.*?\]|\.\w+)\s*\.apply\((?!list|set)/ }),
  ),
  groupKeys: any(
    uses(/\.nth[([]|\bin [\w.]+\.groupby\(\[[^,\]]*\]\)(?![.[])/),
    calls(/\.groupby/, { having: /\w(\.\w|\[).*as_index\s*=\s*False/s }),
  ),
  emptyGroups: all(
    uses(/\b(cut|qcut|Categorical|CategoricalDtype)\(|(astype\(|dtype\s*=.*)["']category["']/),
    calls(/\.(groupby|pivot_table)/, { unless: /observed/ }),
  ),
  numpyFunctions: calls(/\.(agg|aggregate|transform|apply|pivot_table)/, {
    having: /\b(np|numpy)\.(std|var|median)\b(?!\()/,
  }),
  bothAxes: any(
    calls(/\.(sum|prod|mean|median|min|max|std|var)/, { having: /^\s*axis\s*=\s*None/ }),
    calls(/\b(np|numpy)\.(sum|prod|mean|min|max|std|var)/, { having: /^(\w*(df|frame)\w*|\w+\[\[.*\]\])$/ }),
  ),
  mergeOrder: calls(/\.merge/, { unless: /["'](left|right|cross)["']|sort\s*=\s*True/ }),
  percentChange: calls(/\.pct_change/, { unless: /fill_method/ }),
  stack: calls(/(?<!np|numpy)\.stack/, { before: /^(?!\.dropna)/ }),
  rollingCount: calls(/\.rolling/, { unless: /min_periods/, before: /^\s*\.count\(/ }),
  chainedAssignment: any(
    calls(/(\]|\b(?!self\b)\w+\.\w+)\.(fillna|replace|clip|where|mask|interpolate|[bf]fill)/, {
      having: /inplace\s*=\s*True/,
    }),
    uses(/((df|frame)\w*(\.\w+|(\.i?loc)?\[[^\]\n]*\])(?<!\.i?(loc|at))|["']\]\.i?(loc|at))\[[^\n;]*\] *[-+*/]?=(?!=)/),
    uses(/\b(\w+) = \w+\[["'][^\]\n]*\] *[;\r\n][\s\S]{0,500}?\b\1\.i?loc\[[^\n;]*\] *=(?!=)/),
  ),
  downcasting: any(
    calls(/\.replace/, { having: /\{.*["']\s*:\s*(\d|True|False)/s, before: /^(?!\.astype)/ }),
    uses(/\.i?loc\[:,.*\] *=.*\b(astype|to_numeric|to_datetime)\(/),
    calls(/\.pivot_table/, { unless: /sum|count|size|len|max|min/ }),
  ),
  normalizeIndex: calls(/\bjson_normalize/, { having: /Series|^\w*(df|frame)\w*[[.]/, unless: /to_?list/ }),
};

const NUMPY: Readonly<Partial<Record<Change, Test>>> = {
  integers: any(
    calls(/(\b(np|numpy)\.|(?<![\w.]))(array|asarray|arange|full|cumsum|prod|cumprod|dot)/, {
      unless: /int64|float|\d\.\d|^[\s[]*["']/,
    }),
    calls(/\b(np|numpy)\.(where|select)/, { having: /,[\s[]*-?[\d_*]+[\s\]]*(,|$)/ }),
    calls(/\b(np|numpy)\.(sum|power|square)/, { having: /^\s*(\[|range|\d|\w+$)/, unless: /int64|float|\d\.\d/ }),
    calls(/\b(np|numpy)\.random\.(randint|poisson|binomial)/, { unless: /int64/ }),
    calls(/\b(np|numpy)\.\w+/, { having: /dtype\s*=\s*["']?int\b/ }),
    all(uses(/\bnumpy\b|\.values\b|\.to_numpy\b/), uses(/(?<!["']\])\.astype\(["']?int["']?\)/)),
  ),
  promotion: uses(/\b(u?int(8|16)|uint(32|64)|float(16|32))\b/),
  textTruth: uses(/\b(np|numpy)\.(as)?array\(\[["'].*(astype\(|dtype\s*=\s*)bool/),
  uniqueInverse: uses(/\breturn_inverse\s*=\s*True/),
};

/** Lists the changes that a script's code or data runs into. */
export function findChanges(script: PythonScript): readonly Change[] {
  const tests = {
    ...(/\bpandas\b/.test(script.code) && PANDAS),
    ...(script.hasPandas && NUMPY),
    floatSum: comparesFloatSum,
  };
  return Object.entries(tests).flatMap(([change, test]) => (test(script) ? [change as Change] : []));
}

const comparesFloatSum = all(calls(BUILT_IN_SUM, { before: /^ *[=!]=/ }), uses(/\bfloat\b|\d\.\d/));
const sumsFloats = all(
  calls(BUILT_IN_SUM, { unless: /^(1 for|range|len|int)\b/ }),
  reads(/\bfloat\b|\d\.\d|sum\([^)]*\//),
);
const collectsScalars = uses(/(["']\s*:|\.append\(|\] =)(?! *(int|float)\().*\.(sum|mean|median|min|max|std)\(/);

const OLD_LABEL =
  /(dtype[:=] ?'?| {2})object\b|64\[ns|\b(Int|Float)64Index\b|\bFreq: [MQAHT]\b|\bint32\b|pandas\.core\./;

/** Lists the changes that are too common to warn about, unless they show in what the script wrote. */
export function findVisibleChanges(script: PythonScript, output: string): readonly Change[] {
  const hasOldLabel =
    OLD_LABEL.test(output) ||
    (/\.unique\(\)/.test(script.code) && /\['[^'\n]*'\s+'/.test(output)) ||
    (collectsScalars(script) && /': -?\d|[[(]-?[\d.]+, /.test(output));
  const hasAllDigits = /\.(\d{13}|\d{0,9}(0{6}[1-9]|9{6}))/.test(output);

  return [
    ...(script.hasPandas && hasOldLabel ? (["labels"] as const) : []),
    ...(hasAllDigits && sumsFloats(script) && !comparesFloatSum(script) ? (["floatSum"] as const) : []),
  ];
}
