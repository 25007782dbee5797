const TOP_LEVEL = ["data", "args", "runtime", "settings", "project", "stdin", "env"];

/** Spells an option as a member of a `ProgramSource`, or of its `table`. */
export function spellSourceOption(name: string, value?: string): string {
  if (name === "memory") return "limits.memoryBytes";

  const isTopLevel = TOP_LEVEL.includes(name);
  if (value === undefined) return isTopLevel ? name : `table.${name}`;
  if (name === "runtime") return `runtime: ${JSON.stringify(value)}`;
  if (name === "settings" || name === "env")
    return `${name}: ${JSON.stringify(Object.fromEntries([value.split("=")]))}`;
  return isTopLevel ? `${name}: ${JSON.stringify([value])}` : `table: ${JSON.stringify({ [name]: value })}`;
}
