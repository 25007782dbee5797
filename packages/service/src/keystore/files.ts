import { FatalError } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/node";

/**
 * Writes a file that only its owner may read, in place of what is there: after a crash the old text or the new one is
 * there.
 *
 * @param path Target.
 * @param content Text.
 */
export function replaceSecretFile(path: string, content: string): Promise<void> {
  return writeFileAtomic(path, content);
}

/**
 * Writes a new file that only its owner may read: complete and durable, or not there. Never replaces a file.
 *
 * @param path Target.
 * @param content Text.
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
