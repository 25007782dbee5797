import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

/** macOS allows 103 bytes and Linux 107. */
const MAX_PATH_BYTES = 100;

/** A path that `listen` and `connect` accept, valid until it's released. */
export type SocketPath = { readonly path: string; release(): void };

/**
 * Reaches a Unix socket with a long path through a temporary link to its folder. The socket stays in that folder, with
 * its permissions.
 *
 * @param path Where the socket is, or will be.
 */
export function shortenSocketPath(path: string): SocketPath {
  if (Buffer.byteLength(path) <= MAX_PATH_BYTES) return { path, release() {} };
  // Not TMPDIR, which may be the reason that the path is long.
  const folder = mkdtempSync("/tmp/quorate-");
  symlinkSync(resolve(dirname(path)), join(folder, "link"));
  return {
    path: join(folder, "link", basename(path)),
    release: () => rmSync(folder, { recursive: true, force: true }),
  };
}
