/** Whether a file is plain data: no engine or interpreter loads it as code unless the program tells it to. */
export function isDataFile(name: string): boolean {
  return /\.(csv|tsv|txt|jsonl?|ndjson|xml|md|xlsx|ods|blt|parquet|png|jpe?g|gif|pdf)$/i.test(name);
}
