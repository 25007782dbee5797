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
  describeDates:
    "In pandas 1.5, describe, mean, median, quantile and corr don't compute with date columns. pandas 2 includes them. Select the columns first.",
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
    "In pandas 1.5, a join, or an inner or outer merge, can return its rows in another order than pandas 2.2. If that matters, set sort to True.",
  percentChange:
    "In pandas 1.5, pct_change fills gaps with the previous value. pandas 3 doesn't. Set fill_method to None.",
  stack: "In pandas 1.5, stack drops missing values. pandas 3 keeps them. Add dropna, or use melt.",
  rollingCount:
    "In pandas 1.5, a rolling count includes incomplete windows. pandas 2 leaves them empty. Pass min_periods.",
  chainedAssignment:
    "In pandas 1.5, chained assignment, or inplace on a selected column, changes its table too. In pandas 3 it doesn't. Assign to the table itself.",
  downcasting:
    "In pandas 1.5, replace, update, combine_first, pivot_table and assigning a column with loc can give another type than pandas 3, such as 2 for 2.0. Set the type with astype.",
  normalizeIndex:
    "In pandas 1.5, json_normalize numbers a column's rows from 0. pandas 3 keeps their index. Set the index yourself.",
  sharedData:
    "In pandas 1.5, a column, slice or row can share data with its table, so changing one changes both. In pandas 3 it doesn't. Call copy.",
  builtInFunctions:
    "In pandas 1.5, agg with Python's sum, min or max skips missing values. In pandas 3 it doesn't. Pass a name such as \"sum\".",
  uniqueDates:
    "In pandas 1.5, unique gives dates as numpy values or nanoseconds. pandas 2 gives Timestamps. Use drop_duplicates.",
  dateType:
    "In pandas 1.5, dates have nanoseconds, which shows in dtype and end_time. pandas 3 has microseconds. Use is_datetime64_dtype, or round down with floor.",
  dateFields:
    "In pandas 1.5, dt.year has 64 bits. In pandas 2 it has 32, and large products wrap around. Convert it to int64.",
  timeZones:
    "In pandas 1.5, Timestamp treats the time zone differently than pandas 2 with utcfromtimestamp or a numpy date. Use to_datetime and tz_localize.",
  summerTime: "In pandas 1.5, named time zones stop changing their clocks after 2037. In pandas 3 they go on. Use UTC.",
  emptyConcat:
    "In pandas 1.5, concat can ignore an empty table's types. In pandas 3, the numbers become objects. Leave the empty table out.",
  labelOrder:
    "In pandas 1.5, nested dictionaries, combine_first and concat by date can sort labels. pandas 3 keeps their order. Call sort_index.",
  indexOperators:
    "In pandas 1.5, logical operators treat indexes as sets. pandas 2 applies them to each value. Use union or intersection.",
  alignment: "In pandas 1.5, numpy pairs two tables by position. pandas 2 pairs them by label. Call align first.",
  emptyGroupValues:
    "In pandas 1.5, an empty group of several keys can give NaN. pandas 3 computes a value. Set observed to True.",
  categoryMap:
    "In pandas 1.5, map and apply skip missing categories. pandas 3 passes them to the function. Call dropna first.",
  filledBooleans:
    "In pandas 1.5, fillna turns objects into booleans. pandas 3 doesn't, so inverting them gives -1 and -2. Convert to bool with astype.",
  textTests:
    "In pandas 1.5, tests such as str.contains leave missing values missing. pandas 3 gives False. Call fillna on the text first.",
  noneValues: "In pandas 1.5, a text column can hold None. pandas 3 turns it into NaN. Test with isna, or use fillna.",
  nullableNumbers:
    "In pandas 1.5, Int64 and Float64 columns keep NA and NaN apart in division, map and to_numpy. pandas 3 doesn't. Convert to float first.",
  percentiles: "In pandas 1.5, describe adds the median to your percentiles. pandas 3 doesn't. Include 0.5.",
  resampleGaps:
    "In pandas 1.5, interpolate after resample ignores values between the steps. pandas 3 uses them. Call mean or asfreq first.",
  resampleOrigin: "In pandas 1.5, resample by days starts at origin. pandas 3 ignores it. Give the step in hours.",
  rollingTies:
    "In pandas 1.5, a rolling window that's open on the right includes earlier rows of the same time. In pandas 2.2 it doesn't. Group by time first.",
  missingPositions: "In pandas 1.5, argsort gives -1 for missing values. pandas 3 sorts them last. Call dropna first.",
  integers:
    'numpy\'s default integer has 32 bits here, and silently wraps around above 2,147,483,647. That includes np.array, np.where and np.arange. Use "int64" as the dtype wherever numbers can get that large.',
  promotion:
    "In numpy 1.24, small types such as uint8 and float32 can widen in arithmetic with a plain number. numpy 2 keeps the type. Convert to int64 or float64 first.",
  textTruth: 'In numpy 1.24, the text "0" is False as a bool. In numpy 2 it\'s True. Compare the text instead.',
  uniqueInverse: "In numpy 1.24, return_inverse of np.unique is flat. In numpy 2 it has the input's shape. Reshape it.",
  sortPositions:
    'In numpy 1.24, argsort and argpartition can order ties differently than numpy 2. Use argsort with the kind "stable".',
  businessDays:
    "In numpy 1.24, busday_count includes the end date when it counts backward. numpy 2 includes the start. Put the earlier date first.",
  textBytes:
    "In numpy 1.24, genfromtxt and the converters of loadtxt get text as bytes. numpy 2 uses strings. Pass encoding.",
  histogramBins: "In numpy 1.24, histogram can choose other bins than numpy 2.1. Pass their number or edges.",
  closestQuantile: "In numpy 1.24, closest_observation breaks ties the other way than numpy 2.1. Use another method.",
  eigenvalues:
    "In numpy 1.24, eig and eigvals give real numbers if they can. numpy 2.5 gives complex ones. Take the real part, or use eigh.",
  leastSquares: "In numpy 1.24, lstsq keeps smaller singular values than numpy 2. Set rcond to None.",
  binomialSamples:
    "In numpy 1.24, binomial and multinomial can draw other samples from a seed than numpy 2.5. Use RandomState.",
  wrapPadding: "In numpy 1.24, pad can break the pattern when it wraps more than once. numpy 2 keeps it. Use tile.",
  clipBounds: "In numpy 1.24, clip ignores a bound of NaN. numpy 2 gives NaN. Pass None.",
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
