import { FatalError } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/internal/node";

/** Atomically writes or replaces a file that only its owner can read. */
export function replaceSecretFile(path: string, content: string): Promise<void> {
  return writeFileAtomic(path, content);
}

/**
 * Atomically and durably creates a file that only its owner can read. Never overwrites.
 *
 * @throws `FILE_EXISTS`.
 */
export async function writeSecretFile(path: string, content: string): Promise<void> {
  try {
    await writeFileAtomic(path, content, { replace: false });
  } catch (error) {
    if ((error as { code?: string }).code === "EEXIST")
      throw new FatalError(
        "FILE_EXISTS",
        `${path} already exists, so it wasn't replaced. Choose another name, or move it away.`,
        {
          cause: error,
          details: { path },
        },
      );
    throw error;
  }
}
