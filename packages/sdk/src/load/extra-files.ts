import { existsSync } from "node:fs";
import { extname, resolve } from "node:path";
import { extraFiles, type ProgramDescription } from "@quorate/programs";

type Inputs = { readonly data: readonly string[]; readonly settings: Readonly<Record<string, string>> };

/**
 * Adds the files that settings name to a ready program's data: the setting `previous=lists/april.csv` sends that file
 * as `previous.csv`. That way two months can have the same file name, and no local path reaches the providers.
 *
 * @param program - Says which of its settings name files.
 * @param inputs - A setting that isn't a path here may name a file of `data`, and stays as it is.
 * @param inMemory - Names of files that aren't looked for on disk.
 */
export function withExtraFiles(program: ProgramDescription, inputs: Inputs, inMemory: readonly string[]): Inputs {
  let { data, settings } = inputs;
  const extras = extraFiles(program, settings).filter(({ file }) => !inMemory.includes(file) && existsSync(file));
  for (const { option, file } of extras) {
    const name = `${option}${/^\.\w+$/.exec(extname(file))?.[0] ?? ".csv"}`;
    data = [...data.filter((path) => resolve(path) !== resolve(file)), `${name}=${file}`];
    settings = { ...settings, [option]: name };
  }
  return { data, settings };
}
