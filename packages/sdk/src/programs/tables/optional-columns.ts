import type { ProgramDescription } from "@quorate/programs";

/** The columns that a program reads if a table has them, other than a ballot's later ranks. */
export function listOptionalColumns({ columns }: Pick<ProgramDescription, "columns">): readonly string[] {
  return columns.filter(({ isOptional, seriesUpTo }) => isOptional && seriesUpTo === undefined).map(({ name }) => name);
}
