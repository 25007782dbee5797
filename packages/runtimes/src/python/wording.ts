// The web app translates these, which needs each as one string, without code punctuation.

/** A silent change in a later version of Python, pandas or numpy. */
export type Change = keyof typeof CHANGES;

/** For each change: what happens here, what happens today, and how to get the same on both. */
export const CHANGES = {
  countNames:
    'In pandas 1.5, value_counts gives the counts the column\'s name, so after reset_index that column holds counts. pandas 2 calls them "count". Name both with rename_axis and rename.',
  ties: "In pandas 1.5, value_counts and sort_values can order ties differently than pandas 3. If the order decides something, sort by a second column too.",
  dateFormat:
    "In pandas 1.5, to_datetime and parse_dates guess each date's format separately, and can swap day and month. pandas 2 holds a column to one format. Write all dates alike, and give to_datetime their format.",
  dateRange:
    "In pandas 1.5, to_datetime and parse_dates can't read dates before 1678 or after 2261, which pandas 3 can. Replace those dates first.",
  dateUnit:
    "In pandas 1.5, astype counts dates in nanoseconds and turns durations into floats. pandas 3 counts microseconds and keeps durations. Subtract a date, and use total_seconds.",
  dateComparison:
    "In pandas 1.5, a Timestamp can equal a date, or a string in isin. In pandas 3 it can't. Convert both sides with to_datetime.",
  dayOffset:
    "In pandas 1.5, offsets.Day is 24 hours, even when the clocks change. In pandas 3 it's a calendar day. Use DateOffset or Timedelta.",
  noneText:
    'In pandas 1.5, read_csv keeps the cell "None" as text. pandas 2 reads it as missing. To get that, add it to na_values.',
  missingText:
    'In pandas 1.5, astype with str turns missing values into the text "nan". pandas 3 keeps them missing. Convert to "string" instead.',
  textType: "In pandas 1.5, a text column's dtype is object. In pandas 3 it's str. Test it with is_string_dtype.",
  replaceRegex:
    "In pandas 1.5, str.replace takes a pattern for a regular expression, unless it's one character. pandas 2 takes it literally by default. Pass regex, and put a single character in brackets.",
  dummies: "In pandas 1.5, get_dummies gives 0 and 1 in 8 bits. pandas 2 gives False and True. Pass dtype.",
  textColumns:
    "In pandas 1.5, the sum of a groupby drops text columns. pandas 2 joins their texts. Select the columns first.",
  describeDates: "In pandas 1.5, describe leaves out date columns. pandas 2 includes them. Select the columns first.",
  groupApply:
    "In pandas 1.5, apply after groupby also gets the grouping columns, and can leave the keys out of the index. pandas 3 does neither. Select the columns, and pass group_keys.",
  groupKeys:
    "In pandas 1.5, groupby returns other keys than pandas 3 with nth, a list of one column, or as_index and a computed key. Use head, a plain column name, or reset_index.",
  emptyGroups:
    "In pandas 1.5, groupby and pivot_table include categories without rows. pandas 3 leaves them out. Pass observed.",
  numpyFunctions:
    'In pandas 1.5, agg replaces np.std, np.var and np.median with its own, which give other numbers. pandas 3 calls numpy\'s. Pass a name such as "std", or a lambda.',
  bothAxes:
    "In pandas 1.5, np.mean or np.sum of a table, or an axis of None, gives a value per column. pandas 3 gives one value. Call to_numpy first.",
  mergeOrder:
    "In pandas 1.5, an inner or outer merge can return its rows in another order than pandas 2.2. If that matters, set sort to True.",
  percentChange:
    "In pandas 1.5, pct_change fills gaps with the previous value. pandas 3 doesn't. Set fill_method to None.",
  stack: "In pandas 1.5, stack drops missing values. pandas 3 keeps them. Add dropna, or use melt.",
  rollingCount:
    "In pandas 1.5, a rolling count includes incomplete windows. pandas 2 leaves them empty. Pass min_periods.",
  chainedAssignment:
    "In pandas 1.5, chained assignment, or inplace on a selected column, changes its table too. In pandas 3 it doesn't. Assign to the table itself.",
  downcasting:
    "In pandas 1.5, replace, pivot_table and assigning a column with loc can give another type than pandas 3, such as 2 for 2.0. Set the type with astype.",
  normalizeIndex:
    "In pandas 1.5, json_normalize numbers a column's rows from 0. pandas 3 keeps their index. Set the index yourself.",
  integers:
    'numpy\'s default integer has 32 bits here, and silently wraps around above 2,147,483,647. That includes np.array, np.where and np.arange. Use "int64" as the dtype wherever numbers can get that large.',
  promotion:
    "In numpy 1.24, small types such as uint8 and float32 can widen in arithmetic with a plain number. numpy 2 keeps the type. Convert to int64 or float64 first.",
  textTruth: 'In numpy 1.24, the text "0" is False as a bool. In numpy 2 it\'s True. Compare the text instead.',
  uniqueInverse: "In numpy 1.24, return_inverse of np.unique is flat. In numpy 2 it has the input's shape. Reshape it.",
  labels:
    "The result shows types as pandas 1.5 and numpy 1.24 print them. Current versions use other labels, such as str for object, or np.int64 around a number. To print only values, use to_csv or tolist.",
  floatSum:
    "In Python 3.11, the sum of floats can have other last digits than in Python 3.12 and later. Use math.fsum, or round the result.",
} as const;

export const NO_PLOTS =
  'Plotting libraries such as matplotlib can\'t run here. Remove those lines, and print the numbers or write them to a CSV file. The ready program "chart" draws a bar chart from that file.';

export function describeUnmetVersion(wanted: string, found: string): string {
  return `The script's header asks for ${wanted}, but providers have ${found}. Its result can differ from yours, so compare the preview before you pay.`;
}

export function describeMissingPackage(name: string): string {
  return `The script's header asks for ${name}, which providers don't have. If it's pure Python, send its wheel with the data. Packages with C extensions can't run.`;
}

export function describeUnreadableHeader(part: string): string {
  return `The script's header wasn't fully checked, because ${part} can't be read. Write it as PEP 723 describes.`;
}

export function describeVersionError(versions: string): string {
  return `Providers have ${versions}. If the script works on your computer, it may need a newer version.`;
}
