const REMOVED = [
  /\.(applymap|backfill|iteritems)\(/,
  /\b(pd|pandas)\.value_counts\(/,
  /\.(first|last)\(\s*["']\d/,
  /\.(fillna|replace|align)\([^()]*\b(method|downcast)\s*=/,
  /\.(groupby|rolling|resample)\([^()]*\b(axis|kind)\s*=/,
  /\b(date_parser|delim_whitespace|infer_datetime_format|keep_date_col)\s*=/,
  /\bto_(numeric|datetime|timedelta)\b.*\berrors\s*=\s*["']ignore/,
  /(\.resample\(|\b(date_range|Grouper)\(.*\bfreq\s*=)\s*["']\d*[AHLMNQSTUY](-[A-Z]{3})?["']/,
  /\b(np|numpy)\.(NaN|NAN|Inf|NINF|infty|(complex|float|round|string|unicode)_)\b/,
  /\b(np|numpy)\.(alltrue|asfarray|cumproduct|in1d|mat|math|product|row_stack|sometrue|trapz)\b/,
];

/** Whether code has a common call that only the default Python's pandas or numpy accepts. It may never be reached. */
export function hasRemovedCall(code: string): boolean {
  return REMOVED.some((call) => call.test(code));
}
