import { existsSync } from "node:fs";
import { extname, resolve } from "node:path";
import { extraFiles, type ProgramDescription, settingsOf } from "@quorate/programs";

type FileOptions = { readonly data?: readonly string[]; readonly set?: readonly string[] };

/**
 * Adds the files that settings name to a ready program's data: `--set previous=lists/april.csv` sends that file as `previous.csv`.
 * That way two months can have the same file name, and no local path reaches the providers.
 *
 * @param program - Says which of its settings name files.
 * @param options - As typed. A setting that isn't a path here may name a file of `--data`, and stays as it is.
 */
export function withExtraFiles<Options extends FileOptions>(program: ProgramDescription, options: Options): Options {
  let { data = [], set = [] } = options;
  const extras = extraFiles(program, settingsOf(set)).filter(({ file }) => existsSync(file));
  for (const { option, file } of extras) {
    const name = `${option}${/^\.\w+$/.exec(extname(file))?.[0] ?? ".csv"}`;
    data = [...data.filter((path) => resolve(path) !== resolve(file)), `${name}=${file}`];
    set = set.map((text) => (text.startsWith(`${option}=`) ? `${option}=${name}` : text));
  }
  return extras.length === 0 ? options : { ...options, data, set };
}
