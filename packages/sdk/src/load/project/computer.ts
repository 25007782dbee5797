// All that collecting a project asks of this computer. The collectors only get it through a `Layout`, so without it they
// read nothing, and run in a browser.
import { createFilesMatcher, createPathsMatcher, getTsconfig, type TsConfigJson } from "get-tsconfig";
import { readInput } from "../read-files.ts";
import { isSecretFile, mayBeSecret, needsSecretWarning } from "../secrets.ts";
import type { Files } from "./disk.ts";
import { listNames, stat, toRealPath } from "./local-files.ts";
import { findMissing } from "./python/declared.ts";
import { findEnvironment } from "./python/environment.ts";

export type TypeScriptConfig = {
  readonly path: string;
  /** With all that it extends. */
  readonly json: string;
  /** None for a file that it doesn't include. */
  readonly getOptions: (file: string) => TsConfigJson.CompilerOptions;
  readonly matchPaths: (specifier: string) => readonly string[];
};

export type Computer = Files & {
  readonly listNames: typeof listNames;
  readonly isSecretFile: typeof isSecretFile;
  readonly mayBeSecret: typeof mayBeSecret;
  readonly needsSecretWarning: typeof needsSecretWarning;
  readonly findEnvironment: typeof findEnvironment;
  readonly findMissing: typeof findMissing;
  readonly findTypeScriptConfig: typeof findTypeScriptConfig;
};

export const THIS_COMPUTER: Computer = {
  stat,
  read: readInput,
  toRealPath,
  listNames,
  isSecretFile,
  mayBeSecret,
  needsSecretWarning,
  findEnvironment,
  findMissing,
  findTypeScriptConfig,
};

function findTypeScriptConfig(folder: string): TypeScriptConfig | undefined {
  const found = getTsconfig(folder);
  if (found === null) return undefined;

  const matchFile = createFilesMatcher(found);
  return {
    path: found.path,
    json: JSON.stringify(found.config),
    getOptions: (file) => matchFile(file)?.compilerOptions ?? {},
    matchPaths: createPathsMatcher(found) ?? (() => []),
  };
}
