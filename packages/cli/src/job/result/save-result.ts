import { accessSync, constants, existsSync, lstatSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { FatalError, readProgramResult } from "@quorate/core/internal";
import type { Command } from "commander";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { toLocalName } from "./file-names.ts";
import { requireNoInput } from "./inputs.ts";

export type OutOptions = {
  readonly out?: string;
  readonly overwrite?: boolean;
  /** The files that the job was made of. Not even `overwrite` replaces them. */
  readonly inputs?: readonly string[] | undefined;
};

type Replacing = { readonly overwrite?: boolean | undefined } & Pick<OutOptions, "inputs">;
type Files = ReadonlyMap<string, Uint8Array>;

/** Adds the options that say where a result goes. */
export function withOutOptions(command: Command): Command {
  return command
    .option("--out <path>", "file for the result, which is replaced, or folder for the files the program wrote")
    .option("--overwrite", "replace files that are already in the --out folder");
}

/**
 * Checks that a result can be written, before anything is paid.
 *
 * @param result - If it's already known.
 * @throws FatalError `FILE_UNUSABLE`, `FILE_EXISTS`
 */
export function requireDestination({ out, overwrite, inputs }: OutOptions, result?: Uint8Array): void {
  if (out === undefined) return;
  requireNoInput([out], inputs);
  const isFolder = statSync(out, { throwIfNoEntry: false })?.isDirectory() === true;
  requireFolder(isFolder ? out : dirname(resolve(out)));
  if (result === undefined) return;
  const { files } = readProgramResult(result);
  if (files.size === 0) requireWritableFile(out);
  else requireFree(out, files, { overwrite, inputs });
}

/**
 * Writes a result: as a folder if the program wrote files, otherwise as one file. The result is untrusted, so its files
 * stay inside the folder.
 *
 * @throws FatalError `FILE_UNUSABLE`, `FILE_EXISTS`, before anything is written
 */
export function saveResult(out: string, result: Uint8Array, options: Replacing = {}): void {
  const { files } = readProgramResult(result);
  if (files.size === 0) {
    requireNoInput([out], options.inputs);
    requireWritableFile(out);
    safeWriteFile(out, result, SHARED);
    return;
  }
  saveFiles(out, files, options);
}

/**
 * Writes files with untrusted names, from a result, package or certificate. They stay inside the folder and never
 * follow a symlink.
 *
 * @throws FatalError `FILE_UNUSABLE`, `FILE_EXISTS`
 */
export function saveFiles(out: string, files: Files, options: Replacing = {}): void {
  requireFree(out, files, options);
  const known = new Set([...files.keys()].filter((name) => existsSync(join(out, toLocalName(name)))));
  for (const [name, content] of files) {
    const path = join(out, toLocalName(name));
    // On a case-insensitive file system, an earlier file may have taken this name.
    if (!known.has(name) && existsSync(path)) throw createConflictError(path, 1);
    safeWriteFile(path, content, SHARED);
  }
}

/** Checks that a file can be written, before anything is paid. */
export function requireWritableFile(file: string): void {
  requireFolder(dirname(resolve(file)));
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  throw new FatalError("FILE_UNUSABLE", `${file} cannot be used: it is a directory. Name a file.`);
}

function requireFolder(folder: string): void {
  accessSync(folder, constants.W_OK);
  if (!statSync(folder).isDirectory())
    throw new FatalError("FILE_UNUSABLE", `${folder} is a file, so nothing can be saved in it. Choose another path.`);
}

function requireFree(folder: string, files: Files, { overwrite = false, inputs }: Replacing): void {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === false) {
    throw new FatalError("FILE_UNUSABLE", `${folder} is a file, and the program wrote several. Name a folder.`);
  }
  const unsafe = [...files.keys()].find((name) => name.split("/").some((part) => /^\.|^$|[\\\p{Cc}]/u.test(part)));
  if (unsafe !== undefined) {
    throw new FatalError("FILE_UNUSABLE", `${JSON.stringify(unsafe)} isn't a safe file name, so nothing was saved.`);
  }

  const changed = [...files].filter(([name, content]) => isTaken(folder, toLocalName(name), content, false));
  const paths = changed.map(([name]) => join(folder, toLocalName(name)));
  requireNoInput(paths, inputs);

  const taken = changed.filter(([name, content]) => isTaken(folder, toLocalName(name), content, overwrite));
  const [first] = taken;
  if (first !== undefined) throw createConflictError(join(folder, toLocalName(first[0])), taken.length);
}

/** The names come from a program, so their paths may only pass through real folders, never symlinks. */
function isTaken(folder: string, name: string, content: Uint8Array, overwrite: boolean): boolean {
  const parts = name.split("/");
  for (let count = 1; count < parts.length; count++) {
    const above = lstatSync(join(folder, ...parts.slice(0, count)), { throwIfNoEntry: false });
    if (above === undefined) return false;
    if (!above.isDirectory()) return true;
  }
  const path = join(folder, name);
  const there = lstatSync(path, { throwIfNoEntry: false });
  if (there === undefined) return false;
  return !there.isFile() || !(overwrite || readFileSync(path).equals(content));
}

function createConflictError(path: string, count: number): FatalError {
  const others = count === 1 ? "" : `, and so do ${count - 1} more`;
  return new FatalError(
    "FILE_EXISTS",
    `${path} already exists${others}. Nothing was replaced. Choose another folder, or add --overwrite. ` +
      "It replaces files, but not folders or links.",
  );
}
