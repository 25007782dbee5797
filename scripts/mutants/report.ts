// Compares Stryker's report with the mutants that are known to be equivalent.
import { basename } from "node:path";

type Position = { readonly line: number; readonly column: number };

type Mutant = {
  readonly status: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
};

type MutatedFile = { readonly source: string; mutants: readonly Mutant[] };

/** The parts of Stryker's report that we read. */
export type Report = { readonly files: Readonly<Record<string, MutatedFile>> };

/** Why each mutant changes nothing, by its name. */
export type Equivalents = Readonly<Record<string, string>>;

export type Assessment = {
  readonly figures: Readonly<Record<"made" | "detected" | "equivalent" | "survived", number>>;
  readonly findings: readonly string[];
};

type NamedMutant = Mutant & { readonly name: string };

const isDetected = ({ status }: Mutant): boolean => status === "Killed" || status === "Timeout";

/** Names mutants by their text, so that the names outlast edits elsewhere. A repeated name gets a number. */
function nameMutants(file: string, { source, mutants }: MutatedFile): readonly NamedMutant[] {
  const lines = source.split(/(?<=\n)/);
  const getOffset = ({ line, column }: Position): number => lines.slice(0, line - 1).join("").length + column - 1;
  const getName = ({ location, replacement }: Mutant): string => {
    const original = source.slice(getOffset(location.start), getOffset(location.end));
    return `${basename(file)}: ${original} → ${replacement}`.replaceAll(/\s+/g, " ").replaceAll('"', "'");
  };

  const inOrder = mutants
    .filter(({ status }) => status !== "Ignored")
    .toSorted((a, b) => getOffset(a.location.start) - getOffset(b.location.start));
  return [...Map.groupBy(inOrder, getName)].flatMap(([name, alike]) =>
    alike.map((mutant, index) => ({ ...mutant, name: index === 0 ? name : `${name} (${index + 1})` })),
  );
}

export function assessReport({ files }: Report, equivalents: Equivalents): Assessment {
  const mutants = Object.entries(files).flatMap(([file, result]) => nameMutants(file, result));
  const undetected = mutants.filter((mutant) => !isDetected(mutant));
  const survivors = undetected.filter(({ name }) => !equivalents[name]);
  const outdated = Object.keys(equivalents).filter((name) => !undetected.some((mutant) => mutant.name === name));

  return {
    figures: {
      made: mutants.length,
      detected: mutants.length - undetected.length,
      equivalent: undetected.length - survivors.length,
      survived: survivors.length,
    },
    findings: [
      ...survivors.map(({ name, status, location }) => `${status} in line ${location.start.line} of ${name}`),
      ...outdated.map((name) => `Listed as equivalent, but detected or gone: ${name}`),
    ],
  };
}
