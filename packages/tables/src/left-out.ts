/** Every `why` of a line that was left out, for front ends that have words of their own. */
export const LEFT_OUT_REASONS = {
  title: "it's a title",
  total: "it's a total",
  remark: "it's a remark below the table",
  hidden: "it's hidden",
  skipped: "you said so",
  heading: "it repeats the names of the columns",
  empty: "it's empty in the columns that are used",
  filtered: "the filter excludes it",
  replaced: "another ballot of its voter counts",
  voided: "its voter's ballots conflict",
} as const;
