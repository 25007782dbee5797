import { createHash } from "node:crypto";
import { type FileHandle, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { Package } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/internal/node";
import { PAGE_BYTES } from "../internal/engine.ts";
import { readFunctionNames } from "../internal/wasm/names.ts";
import { CHECKSUM_BYTES, FRAME_START } from "./cached-program.ts";

/** A program that is the same in many jobs, such as an interpreter. */
export type SharedProgram = {
  /** The path of its cache file, which may not exist. */
  readonly path: string;
  /** Returns the program's SHA-256 in hex if an intact cache file has it. */
  check(kept: Pick<CachedProgram, "check">): Promise<string | undefined>;
  /** Caches the instrumented program from the child. If that fails, it's instrumented again next time. */
  keep(frame: Uint8Array): Promise<void>;
};

/** An open cache file. */
export type CachedProgram = {
  readonly path: string;
  readonly descriptor: number;
  /**
   * Returns the cached program's SHA-256 in hex if the file is intact. This closes the file, so start any process that
   * reads it first.
   */
  check(): Promise<string | undefined>;
};

/** Part of each file's name. Raise it when the layout or the instrumented code changes. */
const CACHE_VERSION = 2;
/** Enough for each interpreter with the common memory limits. */
const MAX_FILES = 16;
/** Hashing one slice takes under a millisecond, so the event loop isn't blocked. */
const SLICE_BYTES = 2 ** 19;

/**
 * Finds a package's cacheable program. Instrumentation is most of an interpreter's startup time.
 *
 * @param folder Created if needed. Anyone who can write to it controls the results.
 * @returns Undefined for programs inside their package, which rarely run twice, for those with function names, which
 *   stack traces need and instrumentation drops, and for those that read their own file.
 */
export function findShared(folder: string, { manifest, files }: Package): SharedProgram | undefined {
  const { engine, program, shared = {}, tasks = [] } = manifest;
  const source = files.get(program);
  const named = shared[program];
  if (engine.name !== "wasi-p1" || source === undefined || named === undefined) return undefined;
  if ([manifest, ...tasks].some(({ stdin }) => stdin === program) || readFunctionNames(source).size > 0)
    return undefined;
  // The content is verified while the child starts.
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

/** The cache path for a shared program, given its engine and limits. */
export function getCachePath(
  folder: string,
  cid: string,
  { engine, limits }: Pick<Package["manifest"], "engine" | "limits">,
): string {
  const name = createHash("sha256").update(cid).digest("hex");
  return join(folder, `${name}-${engine.version}-${Math.floor(limits.memoryBytes / PAGE_BYTES)}-v${CACHE_VERSION}`);
}

/** Opens a cache file, if it exists. */
export async function openCached(path: string): Promise<CachedProgram | undefined> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return undefined;
  let checking: Promise<string | undefined> | undefined;
  const check = (): Promise<string | undefined> =>
    (checking ??= checkFile(file).finally(() => file.close().catch(() => {})));
  return { path, descriptor: file.fd, check };
}

/**
 * Returns the SHA-256 of an intact file's program, in hex. The file has a checksum, since a flipped bit would cost a
 * bond. A hash would take longer than a short program, and whoever could forge the file could forge its hash too.
 */
export async function checkFile(file: FileHandle): Promise<string | undefined> {
  try {
    const slice = Buffer.alloc(SLICE_BYTES);
    const { bytesRead } = await file.read(slice, 0, FRAME_START, 0);
    if (bytesRead < FRAME_START) return undefined;
    const expected = slice.readUInt32LE();
    const program = slice.toString("hex", CHECKSUM_BYTES, FRAME_START);

    let checksum = 0;
    for (let at = CHECKSUM_BYTES, length = 1; length > 0; at += length) {
      length = (await file.read(slice, 0, SLICE_BYTES, at)).bytesRead;
      if (length > 0) checksum = crc32(slice.subarray(0, length), checksum);
    }
    return checksum === expected ? program : undefined;
  } catch {
    return undefined;
  }
}

async function hashBytes(bytes: Uint8Array): Promise<string> {
  const hash = createHash("sha256");
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    hash.update(bytes.subarray(at, at + SLICE_BYTES));
    await new Promise(setImmediate);
  }
  return hash.digest("hex");
}

async function write(path: string, source: Uint8Array, frame: Uint8Array): Promise<void> {
  const folder = join(path, "..");
  await mkdir(folder, { recursive: true, mode: 0o700 });

  const program = Buffer.from(await hashBytes(source), "hex");
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(frame, crc32(program)));
  await writeFileAtomic(path, [checksum, program, frame], { durable: false });

  // The CLI keeps its downloads in a subfolder.
  const files = (await readdir(folder, { withFileTypes: true })).filter((entry) => entry.isFile());
  const paths = files.map(({ name }) => join(folder, name));
  const dated = await Promise.all(paths.map(async (path) => ({ path, at: (await stat(path)).mtimeMs })));
  for (const { path } of dated.sort((a, b) => b.at - a.at).slice(MAX_FILES)) await rm(path, { force: true });
}
