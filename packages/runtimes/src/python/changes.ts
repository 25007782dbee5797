// What later versions of Python, pandas and numpy compute differently, without an error. Each change has cases in
// testing/version-cases.py. The search goes by a script's text, so it knows no types.
import { NUMPY } from "./numpy-changes.ts";
import { PANDAS } from "./pandas-changes.ts";
import type { PythonScript } from "./script.ts";
import { all, calls, reads, uses } from "./search.ts";
import type { Change } from "./wording.ts";

const BUILT_IN_SUM = /(?<![\w.])sum/;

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
  /(dtype[:=] ?'?| {2})object\b|64\[ns|\b(Int|Float)64Index\b|\bFreq: [MQAHT]\b|\bint32\b|pandas\.core\.|pytz\.Fixed/;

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
