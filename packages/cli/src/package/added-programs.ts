import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { findProgram, type Program, programs } from "@quorate/programs";
import type { PublishedProgram } from "@quorate/sdk/internal";
import { isAddressEqual } from "viem";
import { safeWriteFile } from "../state/atomic-write.ts";

const getProgramId = ({ name, version }: Pick<Program, "name" | "version">): string => `${name}@${version}`;

function getProgramsFolder(home: string): string {
  return join(home, "programs");
}

/** Lists the programs added to a state folder, by name and then oldest first. Damaged ones are skipped. */
export async function listAddedPrograms(home: string): Promise<readonly PublishedProgram[]> {
  if (!existsSync(getProgramsFolder(home))) return [];
  const { readProgram } = await import("./published-programs.ts");
  const order = new Intl.Collator("en", { numeric: true });
  const names = readdirSync(getProgramsFolder(home)).filter((name) => name.endsWith(".json"));
  const found = await Promise.all(
    names
      .sort(order.compare)
      .map((name) => readProgram(readFileSync(join(getProgramsFolder(home), name), "utf8")).catch(() => undefined)),
  );
  return found.filter((program) => program !== undefined);
}

/**
 * Finds a ready or added program: `draw` is the newest version, and `draw@1.0` a specific one.
 *
 * @throws FatalError `USAGE_PROGRAM` if the name has several authors in the state folder.
 */
export async function findAnyProgram(home: string, text: string): Promise<Program | PublishedProgram | undefined> {
  const ready = findProgram(text);
  if (ready !== undefined || !/^[a-z][a-z0-9-]*(@[\d.]+)?$/.test(text)) return ready;
  const found = (await listAddedPrograms(home)).filter(
    (program) => text === program.name || text === getProgramId(program),
  );
  const newest = found.at(-1);
  if (newest === undefined || found.every(({ author }) => isAddressEqual(author, newest.author))) return newest;
  const choices = found.map((program) => `${getProgramId(program)} by ${program.author}`).join(", ");
  throw new FatalError(
    "USAGE_PROGRAM",
    `You have programs of several authors named ${text}: ${choices}. ` +
      `Name the version you mean, or remove the others with quorate program remove ${text}@VERSION`,
  );
}

/**
 * Stores a published program. From now on, its name belongs to its author.
 *
 * @throws FatalError `USAGE_PROGRAM` if the name, or a lookalike, already means another program.
 */
export async function saveProgram(home: string, program: PublishedProgram): Promise<void> {
  const problem = findConflict(program, await listAddedPrograms(home));
  if (problem !== undefined) throw new FatalError("USAGE_PROGRAM", problem);
  safeWriteFile(join(getProgramsFolder(home), `${getProgramId(program)}.json`), program.file);
}

function findConflict(program: PublishedProgram, own: readonly PublishedProgram[]): string | undefined {
  const { name, author, sha256 } = program;
  const id = getProgramId(program);
  const known = own.find((other) => getProgramId(other) === id);
  if (known !== undefined) {
    if (known.sha256 === sha256 && isAddressEqual(known.author, author)) return undefined;
    return `You have another ${id}, by ${known.author}. Remove it first: quorate program remove ${id}`;
  }
  const isAlike = (other: Program): boolean => toSkeleton(other.name) === toSkeleton(name);
  const ready = programs.find(isAlike);
  if (ready !== undefined) {
    const what = ready.name === name ? "is a ready program" : `looks like the ready program ${ready.name}`;
    return `${name} ${what}, and names are unique. The author has to choose another one.`;
  }
  const rival = own.find((other) => isAlike(other) && !isAddressEqual(other.author, author));
  if (rival === undefined) return undefined;
  return (
    `${id} is by ${author}, but you have ${getProgramId(rival)} by ${rival.author}. A name has one author, and ` +
    `so do names that look alike. To change authors, first run: quorate program remove ${getProgramId(rival)}`
  );
}

/** Maps lookalike names to the same string. Names are lowercase ASCII, so few characters can be confused. */
function toSkeleton(name: string): string {
  return name
    .replaceAll("-", "")
    .replaceAll("0", "o")
    .replaceAll("5", "s")
    .replace(/[1i]/g, "l")
    .replaceAll("m", "rn")
    .replaceAll("w", "vv")
    .replaceAll("d", "cl");
}

/**
 * Removes an added program. The name needs a version if there are several.
 *
 * @throws FatalError `USAGE_PROGRAM`
 */
export async function removeProgram(home: string, text: string): Promise<string> {
  const found = (await listAddedPrograms(home)).filter(
    (program) => text === program.name || text === getProgramId(program),
  );
  const [only] = found;
  if (only === undefined || found.length > 1) {
    throw new FatalError(
      "USAGE_PROGRAM",
      only === undefined
        ? `You haven't added a program ${text}. See: quorate program list`
        : `You have several versions. Name one: ${found.map(getProgramId).join(", ")}`,
    );
  }
  rmSync(join(getProgramsFolder(home), `${getProgramId(only)}.json`));
  return getProgramId(only);
}
