import { hasAmbiguousDates, hasDistantDates } from "./dates.ts";
import { all, any, calls, reads, type Test, uses } from "./search.ts";
import type { Change } from "./wording.ts";

const usesDates = uses(/\b(to_datetime|parse_dates|date_range|Timestamp)\b/);
const usesCategories = uses(/\b(cut|qcut|Categorical|CategoricalDtype)\(|(astype\(|dtype\s*=.*)["']category["']/);
const hasGaps = any(uses(/\b(None|nan|coerce|read_excel)\b/), ({ getData }) => EMPTY_CELL.test(getData()));
const EMPTY_CELL = /(^|[,;\t])[,;\t]|[,;\t]$|\b(N\/?A|NaN|null)\b/im;
const DATE_COLUMN = /(date|Date|\bday|timestamp|_at)(["']\]\)?)?/.source;
const TAKES_FIRST = /^\s*(\.(head|tail|index|iloc|idxmax|idxmin|drop_duplicates|groupby)\b|\[:)/;

/** How to find each change of pandas in a script. */
export const PANDAS: Readonly<Partial<Record<Change, Test>>> = {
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
    calls(/\b(Series|DataFrame)/, { having: /dtype\s*=\s*["'](timedelta|datetime)64\[(?!ns)/ }),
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
  textType: any(
    uses(/\bdtypes?(\.name|\[[^\]]*\])?\s*[=!]=\s*["']?(object|O|str)\b|\bis_object_dtype\b/),
    calls(/\.select_dtypes/, { having: /["']string["']/, unless: /object/ }),
  ),
  replaceRegex: any(
    calls(/\.str\.replace/, { having: /^\s*(r?(["'])(?!.\2)[^"']*[\\.^$*+?|([{]|\w+\s*,)/, unless: /regex\s*=/ }),
    calls(/\.str\.replace/, { having: /^\s*r?["'][.^$|]["'].*regex\s*=\s*True/s }),
  ),
  dummies: calls(/(?<!\.str\.)\bget_dummies/, { unless: /dtype/ }),
  textColumns: calls(/\.(groupby|resample)/, { before: /^\s*\.(sum\(\)|agg\(["']?sum["']?\))(?!\[)/ }),
  describeDates: any(
    all(usesDates, calls(/(?<!\])\.describe/, { unless: /number/ })),
    all(usesDates, uses(new RegExp(`${DATE_COLUMN}\\.describe\\(`))),
    all(usesDates, calls(/\.groupby/, { before: /^\s*\.(mean|median)\(\)(?!\[)/ })),
    all(usesDates, calls(/(df|frame)\.(mean|median|quantile|corr)/, { unless: /numeric_only/ })),
  ),
  groupApply: any(
    calls(/\.groupby/, { before: /^\s*\.apply\(/ }),
    calls(/\.groupby/, { unless: /group_keys/, before: /^(\[.*?\]|\.\w+)\s*\.apply\((?!list|set)/ }),
  ),
  groupKeys: any(
    uses(/\.nth[([]|\bin [\w.]+\.groupby\(\[[^,\]]*\]\)(?![.[])/),
    calls(/\.groupby/, { having: /\w(\.\w|\[).*as_index\s*=\s*False/s }),
    uses(/\bin [\w.]+\.groupby\(level=\[[^,\]]*\]\)(?![.[])/),
  ),
  emptyGroups: all(usesCategories, calls(/\.(groupby|pivot_table)/, { unless: /observed/ })),
  numpyFunctions: calls(/\.(agg|aggregate|transform|apply|pivot_table)/, {
    having: /\b(np|numpy)\.(std|var|median)\b(?!\()/,
  }),
  bothAxes: any(
    calls(/\.(sum|prod|mean|median|min|max|std|var)/, { having: /^\s*axis\s*=\s*None/ }),
    calls(/\b(np|numpy)\.(sum|prod|mean|min|max|std|var)/, { having: /^(\w*(df|frame)\w*|\w+\[\[.*\]\])$/ }),
  ),
  mergeOrder: any(
    calls(/\.merge/, { unless: /["'](left|right|cross)["']|sort\s*=\s*True/ }),
    calls(/\.join/, {
      having: /\b(how\s*=\s*["'](inner|outer)|[lr]suffix\b)|\.set_index\(/,
      unless: /sort\s*=\s*True|\bon\s*=[^,]*$/,
    }),
  ),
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
    calls(/\.replace/, {
      having: /^\s*(\[["'][^\]]*\]|"[^"]*"|'[^']*'),\s*\[?(\d|True|False)/,
      before: /^(?!\.astype)/,
    }),
    uses(/(df|frame)\d?\.update\(|\.combine_first\(/),
  ),
  normalizeIndex: calls(/\bjson_normalize/, { having: /Series|^\w*(df|frame)\w*[[.]/, unless: /to_?list/ }),
  sharedData: any(
    uses(/\b(\w+) = \w*(df|frame)\[["'][^\]\n]*\] *[;\r\n][\s\S]{0,500}?(?<![\w.])\1 *[-+*/]=/),
    uses(/\b(\w+) = (?!\1\b)\w+(\.iloc)?\[\w*:\w*\] *[;\r\n][\s\S]{0,500}?\b\1\.i?loc\[[^\n;]*\] *=(?!=)/),
    uses(/\b(\w+) = (\w+)\[(["'][^\]\n]*)\] *[;\r\n][\s\S]{0,500}?\b\2\.loc\[[^\n;]*\3\] *=(?!=)/),
    uses(/\b(\w+) in \w+\.iterrows\(\):[\s\S]{0,500}?\b\1\[[^\]\n]*\] *[-+*/]?=(?!=)/),
  ),
  builtInFunctions: all(
    calls(/\.(agg|aggregate|transform|pivot_table)/, { having: /(^|[\s,:=[])(sum|min|max)\s*([,)\]}]|$)/ }),
    hasGaps,
  ),
  uniqueDates: all(usesDates, uses(new RegExp(`(?<!\\.dt\\.)${DATE_COLUMN}\\.unique\\(`))),
  dateType: uses(/[=!]=\s*["'](datetime64|<M8)\[ns|\.dt\.end_time\b(?!\.dt)/),
  dateFields: uses(/\.dt\.year\s*\*\s*(10\s*\*\*\s*([7-9]|\d\d)|1(_?0){7})/),
  timeZones: any(uses(/\bTimestamp\.utcfromtimestamp\(/), calls(/\bTimestamp/, { having: /datetime64\(.*\btz\s*=/ })),
  summerTime: all(uses(/\btz(_localize\(|_convert\(|\s*=\s*)["']\w+\//), reads(/\b20(3[89]|[4-9]\d)-\d\d-\d\d/)),
  emptyConcat: all(uses(/\bconcat\(/), uses(/\bDataFrame\(\s*columns\s*=/)),
  labelOrder: any(
    calls(/\bDataFrame/, {
      having: /^\s*\{\s*["'][^"']*["']\s*:\s*\{/,
      unless: /index\s*=/,
      before: /^(?!\.sort_index)/,
    }),
    all(usesDates, calls(/\bconcat/, { having: /^(?=.*axis\s*=\s*1).*sort\s*=\s*False/s })),
    uses(/(df|frame)\d?\.combine_first\(/),
  ),
  indexOperators: uses(/\.(index|columns)(\[[\d:]*\])? *[&|^] *\w+\.(index|columns)\b(?!\.)/),
  alignment: calls(/\b(np|numpy)\.(maximum|minimum|add|subtract|multiply|divide)/, {
    having: /^(\w*df\d?|\w+\[\[.*\]\]),\s*(\w*df\d?$|\w+\[\[)/,
  }),
  emptyGroupValues: calls(/\.groupby/, {
    having: /^\s*\[.*observed\s*=\s*False/s,
    before: /^\S*\.((prod|any|all|apply)\(|agg\(lambda)/,
  }),
  categoryMap: calls(/\bq?cut|\.astype(?=\(["']category)/, { before: /^\.(map|apply)\((?!\{)/ }),
  filledBooleans: all(uses(/~/), uses(/\.fillna\((True|False)\)(?!\.astype)/)),
  textTests: all(
    calls(/\.str\.(contains|startswith|endswith|match|fullmatch|is[a-z]+)/, {
      unless: /\bna\s*=/,
      before: /^(?!\)?\s*[\]&|,]|\.(fillna|sum|any)\b)/,
    }),
    hasGaps,
  ),
  noneValues: calls(/(?<!np|numpy|astype\(object\))\.(where|mask)/, { having: /,\s*None\s*$/ }),
  nullableNumbers: all(
    uses(/["'](Int|Float)(32|64)["']|\.convert_dtypes\(/),
    uses(/\.(to_numpy\(\)|(map|apply)\((?!\{))| \/ (?![1-9])/),
  ),
  percentiles: calls(/\.describe/, { having: /^\s*\[|percentiles/, unless: /\.50?\b/ }),
  resampleGaps: calls(/\.resample/, { before: /^(\[.*?\])?\s*\.interpolate\(/ }),
  resampleOrigin: calls(/\.resample|\bGrouper/, { having: /["']\d*D["'].*\borigin\s*=/s }),
  rollingTies: calls(/\.rolling/, { having: /["']\d+[a-z]+["'].*closed\s*=\s*["'](left|neither)/is }),
  missingPositions: all(uses(/\.argsort\(\)/), hasGaps),
};
