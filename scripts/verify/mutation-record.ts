// Records which test killed each mutant. A kill stands while the markets and that test's sources are unchanged.
import { hash } from "node:crypto";
import { existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import { getFile, readSources } from "./solidity.ts";

export type MutationRecord = {
  /** The hash of the markets' code. */
  readonly code: string;
  /** The hash of each test file that killed a mutant. */
  readonly tests: Readonly<Record<string, string>>;
  /** Each mutant's killer as `file:contract test`, or null if it survived. */
  readonly killers: Readonly<Record<string, string | null>>;
};

/** A string literal, which is captured, or else a comment or white space. */
const STRING_OR_FILLER = /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')|(?:\/\/.*|\/\*[\s\S]*?\*\/|\s)+/g;
/** The file in an artifact's name, as passed to `vm.getCode`. */
const ARTIFACT = /(?<=")[\w.]+\.sol(?=:\w+")/g;

/** Hashes Solidity files with all that they import or deploy from artifacts, ignoring comments and indentation. */
export function hashCode(files: readonly string[], folder: string = root): string {
  const imported = [...readSources(files, folder).values()];
  const names = imported.flatMap((text) => text.match(ARTIFACT) ?? []);
  const deployed = names.flatMap((name) => globSync(`{contracts,test/contracts}/**/${name}`, { cwd: folder }));

  const sources = [...readSources([...files, ...deployed], folder)];
  const code = sources.map(([name, text]) => `${name} ${text} `.replace(STRING_OR_FILLER, (_, kept) => kept ?? " "));
  return hash("sha256", code.sort().join("\n"));
}

/** The test files that changed or disappeared since they killed a mutant. */
export function findChangedTests({ tests, killers }: MutationRecord, folder: string = root): readonly string[] {
  const files = new Set(Object.values(killers).flatMap((killer) => (killer === null ? [] : getFile(killer))));
  return [...files].filter((file) => !existsSync(join(folder, file)) || hashCode([file], folder) !== tests[file]);
}

/** The recorded kills that needn't be repeated for markets whose hash is `code`, by mutant. */
export function findValidKills(
  record: MutationRecord,
  code: string,
  folder: string = root,
): ReadonlyMap<string, string> {
  const kills = new Map<string, string>();
  if (record.code !== code) return kills;

  const changed = findChangedTests(record, folder);
  for (const [mutant, killer] of Object.entries(record.killers)) {
    if (killer !== null && !changed.includes(getFile(killer))) kills.set(mutant, killer);
  }
  return kills;
}

/** The record's survivors that the page doesn't list. Only a run that explains every survivor writes the page. */
export function findUnlistedSurvivors({ killers }: MutationRecord, page: string): readonly string[] {
  const survivors = Object.keys(killers).filter((id) => killers[id] === null);
  // Mutants with the same name are numbered in the record, but not on the page.
  return survivors.filter((id) => !page.includes(`\`${id.replace(/ \(\d+\)$/, "")}\``));
}
