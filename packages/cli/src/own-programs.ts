import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { findProgram, type Program } from "@quorate/programs";
import type { PublishedProgram } from "@quorate/sdk";
import { writeWhole } from "./write-whole.ts";

const idOf = ({ name, version }: Pick<Program, "name" | "version">): string => `${name}@${version}`;

function folderOf(home: string): string {
  return join(home, "programs");
}

/**
 * Programs of others that a state folder has. One that was damaged is left out.
 *
 * @param home - State folder.
 * @returns By name; of one program, the newest comes last.
 */
export async function ownPrograms(home: string): Promise<readonly PublishedProgram[]> {
  if (!existsSync(folderOf(home))) return [];
  const { readProgram } = await import("./published-programs.ts");
  const order = new Intl.Collator("en", { numeric: true });
  const names = readdirSync(folderOf(home)).filter((name) => name.endsWith(".json"));
  const found = await Promise.all(
    names
      .sort(order.compare)
      .map((name) => readProgram(readFileSync(join(folderOf(home), name), "utf8")).catch(() => undefined)),
  );
  return found.filter((program) => program !== undefined);
}

/**
 * Finds a program by its name: a ready one, or one of others that was added.
 *
 * @param home - State folder.
 * @param text - `draw` for the newest version, `draw@1.0` for that one.
 */
export async function findAnyProgram(home: string, text: string): Promise<Program | PublishedProgram | undefined> {
  const ready = findProgram(text);
  if (ready !== undefined || !/^[a-z][a-z0-9-]*(@[\d.]+)?$/.test(text)) return ready;
  return (await ownPrograms(home)).findLast((program) => text === program.name || text === idOf(program));
}

/**
 * Keeps a program of others, so that its name means this very one from now on.
 *
 * @param home - State folder.
 * @param program - From its file, or from relays.
 * @throws FatalError `USAGE_PROGRAM` when the name means another program here.
 */
export async function keepProgram(home: string, program: PublishedProgram): Promise<void> {
  const id = idOf(program);
  if (findProgram(program.name) !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${program.name} is a ready program, and names are unique. The author has to choose another one.`,
    );
  }
  const known = (await ownPrograms(home)).find((other) => idOf(other) === id);
  if (known !== undefined && (known.sha256 !== program.sha256 || known.author !== program.author)) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `You have another ${id}, by ${known.author}. Remove it first: quorate program remove ${id}`,
    );
  }
  writeWhole(join(folderOf(home), `${id}.json`), program.file);
}

/**
 * Takes a program away.
 *
 * @param home - State folder.
 * @param text - With its version, if there are several.
 * @throws FatalError `USAGE_PROGRAM`
 */
export async function removeProgram(home: string, text: string): Promise<string> {
  const found = (await ownPrograms(home)).filter((program) => text === program.name || text === idOf(program));
  const [only] = found;
  if (only === undefined || found.length > 1) {
    throw new FatalError(
      "USAGE_PROGRAM",
      only === undefined
        ? `You haven't added a program ${text}. See: quorate program list`
        : `You have several versions. Name one: ${found.map(idOf).join(", ")}`,
    );
  }
  rmSync(join(folderOf(home), `${idOf(only)}.json`));
  return idOf(only);
}
