/** Extensions of files that programs read as text. */
export const TEXT: RegExp = /\.(csv|tsv|txt|jsonl?|xml|md|html?|ya?ml)$/i;
/** Extensions of workbooks. */
export const WORKBOOK: RegExp = /\.(xlsx|ods)$/i;
