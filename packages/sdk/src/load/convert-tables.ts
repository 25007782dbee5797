import type { LoadContext, LoadedProgram, ProgramSource } from "./types.ts";

/** Applies a call's table options to a script's data. Without any, it doesn't load the table readers. */
export async function convertTables(
  pkg: LoadedProgram,
  { table = {} }: ProgramSource,
  context: LoadContext,
): Promise<LoadedProgram> {
  if (Object.values(table).every((value) => value === undefined)) return pkg;

  const { withConvertedCopies } = await import("./own-tables.ts");
  return await withConvertedCopies(pkg, table, context);
}
