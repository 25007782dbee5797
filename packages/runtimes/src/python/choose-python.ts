import { FatalError } from "@quorate/core";
import { findHeaderConflicts } from "./header.ts";
import { findNamedPython, listVersions, PYTHONS, type Python } from "./versions.ts";

type ChoosePythonParameters = {
  /** The main script. */
  readonly source: string;
  /** Whether it gets the interpreter with numpy and pandas. */
  readonly hasPandas: boolean;
  /** A name with a version overrides the header. */
  readonly runtime?: string | undefined;
  /** Spells an option for the error. Default: as in the SDK. */
  readonly spellOption?: ((name: "runtime", value: string) => string) | undefined;
};

/**
 * Chooses Python 3.13, unless `runtime` names 3.11 or only that meets the script's PEP 723 header.
 *
 * @throws FatalError `USAGE_RUNTIME` if the header is malformed, or neither version meets it.
 */
export function choosePython({
  source,
  hasPandas,
  runtime,
  spellOption = (name, value) => `${name}: "${value}"`,
}: ChoosePythonParameters): Python["name"] {
  const newestFirst = PYTHONS.toReversed();
  const findConflicts = (python: Python): readonly string[] => findHeaderConflicts({ source, python, hasPandas });

  const chosen = findNamedPython(runtime) ?? newestFirst.find((python) => findConflicts(python).length === 0);
  if (chosen !== undefined) return chosen.name;

  const conflicts = new Set(newestFirst.flatMap(findConflicts));
  const choices = newestFirst.map((each) => `${spellOption("runtime", each.name)} (${listVersions(each, hasPandas)})`);
  throw new FatalError(
    "USAGE_RUNTIME",
    `No Python here meets the script's header: ${[...conflicts].join(", and ")}. ` +
      `Other versions can give another result. Change the header, or override it with ${choices.join(" or ")}.`,
  );
}
