// No entry point may export from this file: its types don't resolve in the slim package.

export type Runtimes = typeof import("@quorate/runtimes/internal");

/** The slim package has no interpreters. */
export async function importRuntimes(): Promise<Runtimes | undefined> {
  try {
    return await import("@quorate/runtimes/internal");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_MODULE_NOT_FOUND") return undefined;
    throw error;
  }
}
