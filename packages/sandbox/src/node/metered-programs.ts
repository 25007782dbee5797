import { createHash } from "node:crypto";
import { type FileHandle, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Package } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/node";
import { PAGE_BYTES } from "../internal/engine.ts";
import { readFunctionNames } from "../internal/wasm/names.ts";
import { FRAME_START, HASH_BYTES } from "./kept-program.ts";

/** A program that is the same in many jobs, such as an interpreter. */
export type SharedProgram = {
  /** File of the program with its metering, whether it is there or not. */
  readonly path: string;
  /** SHA-256 of the program, in hex, if a file has this program and every bit of it. */
  check(kept: CachedProgram): Promise<string | undefined>;
  /** Keeps the program with its metering, as the child sent it, for later runs. What can't be kept is made again. */
  keep(frame: Uint8Array): Promise<void>;
};

/** What an earlier run left, open for reading. */
export type CachedProgram = {
  readonly path: string;
  readonly descriptor: number;
  /**
   * SHA-256 of the program that the file says to have, in hex, if it is whole. Closes it: a process that reads it has
   * been started before.
   */
  check(): Promise<string | undefined>;
};

/** Each interpreter, with the limits of memory that people choose. */
const MAX_FILES = 16;
/** Hashed in one go: in less than a millisecond, so that whatever else this process does goes on. */
const SLICE_BYTES = 2 ** 19;

/**
 * Tells which program of a package is kept with its metering, which takes most of the time that an interpreter needs to
 * start.
 *
 * @param folder Of the user who runs programs here: whoever writes to it decides what they compute. Made when missing.
 * @param pkg Manifest and files.
 * @returns Undefined for programs that come with their package, since hardly anybody runs them twice; for those that
 *   name their functions, as people need the names where it traps, and metering leaves them out; and for those that
 *   read themselves.
 */
export function findShared(folder: string, { manifest, files }: Package): SharedProgram | undefined {
  const { engine, program, shared = {}, tasks = [] } = manifest;
  const source = files.get(program);
  const named = shared[program];
  if (engine.name !== "wasi-p1" || source === undefined || named === undefined) return undefined;
  if ([manifest, ...tasks].some(({ stdin }) => stdin === program) || readFunctionNames(source).size > 0)
    return undefined;
  // What the name promises is checked while the child starts.
  const path = getCachePath(folder, named.cid, manifest);
  return {
    path,
    check: async (kept) => {
      const [program, own] = await Promise.all([kept.check(), hashBytes(source)]);
      return program === own ? program : undefined;
    },
    keep: (frame) => write(path, source, frame).catch(() => {}),
  };
}

/**
 * File of a shared program with its metering.
 *
 * @param folder Where they are kept.
 * @param cid Of the program.
 * @param manifest Engine and limits that it is metered for.
 */
export function getCachePath(
  folder: string,
  cid: string,
  { engine, limits }: Pick<Package["manifest"], "engine" | "limits">,
): string {
  const name = createHash("sha256").update(cid).digest("hex");
  return join(folder, `${name}-${engine.version}-${Math.floor(limits.memoryBytes / PAGE_BYTES)}`);
}

/** Opens what an earlier run left; undefined if there is nothing. */
export async function openCached(path: string): Promise<CachedProgram | undefined> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return undefined;
  let checking: Promise<string | undefined> | undefined;
  const check = (): Promise<string | undefined> => (checking ??= checkFile(file).catch(() => undefined));
  return { path, descriptor: file.fd, check };
}

/** A file begins with its own hash, since a disk that forgets a bit would cost a bond, and that of the program. */
async function checkFile(file: FileHandle): Promise<string | undefined> {
  try {
    const slice = Buffer.alloc(SLICE_BYTES);
    const { bytesRead } = await file.read(slice, 0, FRAME_START, 0);
    if (bytesRead < FRAME_START) return undefined;
    const [own, program] = [slice.toString("hex", 0, HASH_BYTES), slice.toString("hex", HASH_BYTES, FRAME_START)];
    const hash = createHash("sha256");
    for (let at = HASH_BYTES, length = 1; length > 0; at += length) {
      length = (await file.read(slice, 0, SLICE_BYTES, at)).bytesRead;
      hash.update(slice.subarray(0, length));
    }
    return hash.digest("hex") === own ? program : undefined;
  } finally {
    await file.close();
  }
}

async function hashBytes(...parts: readonly Uint8Array[]): Promise<string> {
  const hash = createHash("sha256");
  for (const part of parts) {
    for (let at = 0; at < part.length; at += SLICE_BYTES) {
      hash.update(part.subarray(at, at + SLICE_BYTES));
      await new Promise(setImmediate);
    }
  }
  return hash.digest("hex");
}

async function write(path: string, source: Uint8Array, frame: Uint8Array): Promise<void> {
  const folder = join(path, "..");
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const program = Buffer.from(await hashBytes(source), "hex");
  await writeFileAtomic(path, [Buffer.from(await hashBytes(program, frame), "hex"), program, frame], {
    durable: false,
  });
  // The command line keeps its downloads in a folder here.
  const files = (await readdir(folder, { withFileTypes: true })).filter((entry) => entry.isFile());
  const paths = files.map(({ name }) => join(folder, name));
  const dated = await Promise.all(paths.map(async (path) => ({ path, at: (await stat(path)).mtimeMs })));
  for (const { path } of dated.sort((a, b) => b.at - a.at).slice(MAX_FILES)) await rm(path, { force: true });
}
