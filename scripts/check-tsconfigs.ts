// Editors take a file's settings from the nearest tsconfig.json, and fall back to loose ones if that omits the file.
import { join, relative } from "node:path";
import ts from "typescript";
import { checkMain } from "./lib/check.ts";
import { repositoryFiles } from "./lib/files.ts";
import { root } from "./lib/workspace.ts";

function listIncluded(configFile: string): readonly string[] {
  const { config } = ts.readConfigFile(configFile, ts.sys.readFile);
  return ts.parseJsonConfigFileContent(config, ts.sys, join(configFile, "..")).fileNames;
}

/** @param files Relative to `at`. */
export function checkTsconfigs(files: readonly string[], at: string = root): readonly string[] {
  const sources = files.filter((file) => /\.[cm]?tsx?$/.test(file));
  const findNearest = (file: string): string =>
    ts.findConfigFile(join(at, file, ".."), ts.sys.fileExists) ?? join(at, "tsconfig.json");

  return [...Map.groupBy(sources, findNearest)].flatMap(([configFile, nearby]) => {
    const included = new Set(listIncluded(configFile));
    const missing = nearby.filter((file) => !included.has(join(at, file)));
    return missing.map((file) => `${file} is missing from "include" in ${relative(at, configFile)}`);
  });
}

await checkMain(import.meta.url, "Checks that every TypeScript file is in its nearest tsconfig.json.", () =>
  checkTsconfigs(repositoryFiles()),
);
