import type { MapTask } from "@quorate/sdk";
import { guessSpacedNames, renameFiles, type SpacedNames } from "@quorate/sdk/internal";
import type { DraftFiles, Parts, RequestDraft } from "./draft.ts";
import type { FileNames } from "./preview.ts";

/** The data files that a program may open with spaces in their names. A ready program takes any name. */
export function listSpacedNames(
  { source, stdin }: Pick<RequestDraft, "source" | "stdin">,
  files: DraftFiles | undefined,
): SpacedNames {
  const data = source === "ready" ? [] : (files?.data ?? []);
  const isUnique = (given: string): boolean =>
    data.filter(({ name, givenName = name }) => givenName === given).length === 1;

  return new Map(
    data.flatMap(({ name, givenName }) =>
      givenName !== undefined && name !== stdin && isUnique(givenName) ? [[name, givenName]] : [],
    ),
  );
}

/** Names a package's files as its preview found, or else by a guess. */
export function nameParts(
  parts: Parts,
  names: SpacedNames,
  found: FileNames | undefined,
  tasks?: readonly MapTask[],
): Parts {
  if (found === undefined) return renameFiles(parts, guessSpacedNames(parts, names, tasks));
  return renameFiles(parts, new Map([...names].filter(([name]) => found.kept.includes(name))));
}
