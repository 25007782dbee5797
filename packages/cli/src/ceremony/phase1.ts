import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { isQuorateError, RetryableError } from "@quorate/core";
import { download } from "@quorate/sdk/internal/node";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { ceremonyError, getPhase1Path } from "./folder.ts";
import { sha256 } from "./transcript.ts";

/** Where a phase 1 file is published, and its pinned hash. */
export type Phase1Source = { readonly url: string; readonly sha256: string };

/** A local phase 1 file, and its BLAKE2b hash if it isn't the public one. */
export type Phase1Options = { readonly phase1?: string | undefined; readonly hash?: string | undefined };

/** Perpetual Powers of Tau after 80 contributions, prepared for 2^14 constraints. */
export const PUBLIC_PHASE1: Phase1Source = {
  url: "https://pse-trusted-setup-ppot.s3.eu-central-1.amazonaws.com/pot28_0080/ppot_0080_14.ptau",
  sha256: "3ca1149e9349b22b0ee0649399cfb787677129b7b1189d1899fc0d615d9583db",
};
const MAX_DOWNLOAD_BYTES = 32 * 2 ** 20;

/**
 * Puts a checked phase 1 file into a ceremony's folder, unless it has one.
 *
 * @throws FatalError `USAGE_CEREMONY`; RetryableError `FILE_UNREACHABLE`
 */
export async function addPhase1(
  folder: string,
  { phase1, hash }: Phase1Options,
  signal: AbortSignal,
  source: Phase1Source = PUBLIC_PHASE1,
): Promise<void> {
  const path = getPhase1Path(folder);
  const present = existsSync(path) ? readFileSync(path) : undefined;
  if (present !== undefined && phase1 === undefined && hash === undefined) return;

  const bytes = phase1 === undefined ? (present ?? (await fetchPhase1(source.url, signal))) : readFileSync(phase1);
  const origin = phase1 ?? (present === undefined ? source.url : path);
  if (hash === undefined && sha256(bytes) !== source.sha256) {
    throw ceremonyError(
      `${origin} doesn't have the public phase 1 file's SHA-256 hash, ${source.sha256}. ` +
        "Name a good copy with --phase1. For another phase 1, add its published BLAKE2b hash with --hash.",
    );
  }
  if (hash !== undefined && blake2b(bytes) !== hash.replace(/\s/g, "").toLowerCase())
    throw ceremonyError(`${origin} doesn't have the BLAKE2b hash that you gave. Don't use this file.`);

  if (present === undefined) safeWriteFile(path, bytes, SHARED);
  else if (!present.equals(bytes)) throw ceremonyError(`${folder} already has another phase 1. Use a new folder.`);
}

/** The path of a ceremony's phase 1 file, which must exist. */
export function requirePhase1(folder: string): string {
  const path = getPhase1Path(folder);
  if (!existsSync(path)) throw ceremonyError(`${path} is missing. Is ${folder} the ceremony's whole folder?`);
  return path;
}

/** The BLAKE2b hash of a ceremony's phase 1 file, and whether it's the public one. */
export function identifyPhase1(folder: string): { readonly blake2b: string; readonly isPublic: boolean } {
  const bytes = readFileSync(requirePhase1(folder));
  return { blake2b: blake2b(bytes), isPublic: sha256(bytes) === PUBLIC_PHASE1.sha256 };
}

async function fetchPhase1(url: string, signal: AbortSignal): Promise<Uint8Array> {
  const unreachable = (why: string): RetryableError =>
    new RetryableError("FILE_UNREACHABLE", `${why} Try again, or name a copy from anywhere with --phase1 FILE.`);

  const bytes = await download(url, MAX_DOWNLOAD_BYTES, signal).catch((error: unknown) => {
    throw isQuorateError(error) ? unreachable(error.message) : error;
  });
  if (bytes === undefined) throw unreachable(`${url} has no file.`);
  return bytes;
}

/** The hash by which a transcript names its phase 1. */
export function blake2b(bytes: Uint8Array): string {
  return createHash("blake2b512").update(bytes).digest("hex");
}
