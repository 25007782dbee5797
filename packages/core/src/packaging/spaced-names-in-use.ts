import { isSafeFileName } from "./manifest.ts";
import { isSpacedFileName, toUnderscores } from "./spaced-names.ts";

const CODE_FILE = /\.([cm]?js|py|rb|lua|sql)$/i;

/**
 * Picks the file names that a program's text or arguments spell with spaces. Packages' hashes depend on these answers,
 * so they never change. A mention doesn't show that the program opens the file: `loadProgram` tests that.
 *
 * @param job Its `args` include any other text that the program gets, such as environment variables.
 */
export function findSpacedNamesInUse(
  names: readonly string[],
  job: { readonly program: string; readonly files: ReadonlyMap<string, Uint8Array>; readonly args: readonly string[] },
): readonly string[] {
  const spaced = names.filter(isSpacedFileName);
  if (spaced.length === 0) return [];

  const code = [...job.files].filter(([name]) => name === job.program || CODE_FILE.test(name));
  const text = [...job.args, ...code.map(([, bytes]) => new TextDecoder().decode(bytes))].join("\n");
  const isSql = /\.sql$/i.test(job.program);
  return spaced.filter((name) => name.split("/").some((part) => !isSafeFileName(part) && isInUse(part, text, isSql)));
}

function isInUse(segment: string, text: string, isSql: boolean): boolean {
  const stem = segment.replace(/\.\w+$/, "");
  // SQL names a table without its file's extension.
  if (text.includes(toUnderscores(isSql ? stem : segment))) return false;
  // A workbook's sheet reaches the program as CSV.
  if (text.includes(segment) || text.includes(`${stem}.csv`)) return true;
  if (new RegExp(`["'\`[]${toPattern(stem)}["'\`\\]]`, isSql ? "i" : "").test(text)) return true;

  // A name that's put together, as in `sales {year}.csv`, `"sales " + year + ".csv"` or `* sales.csv`.
  const extension = toPattern(segment.slice(stem.length));
  return [...segment.matchAll(/ /g)].some(({ index }) => {
    const start = `["'\`/]${toPattern(segment.slice(0, index + 1))}[{$#%*?"'].{0,60}${extension}`;
    return new RegExp(`${start}|([}*?"']|%\\w)${toPattern(segment.slice(index))}`).test(text);
  });
}

function toPattern(name: string): string {
  return name.replaceAll(/[.()]/g, "\\$&");
}
