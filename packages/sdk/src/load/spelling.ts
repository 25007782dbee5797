import { withAnswer } from "@quorate/tables/internal";
import type { OptionSpelling } from "./types.ts";

const TOP_LEVEL = ["data", "args", "runtime", "settings", "project", "stdin", "env"];

/** Spells options as the members of a `ProgramSource`. */
export const SOURCE_SPELLING: OptionSpelling = {
  option(name, value) {
    if (name === "memory") return "limits.memoryBytes";

    const isTopLevel = TOP_LEVEL.includes(name);
    if (value === undefined) return isTopLevel ? name : `table.${name}`;
    if (name === "runtime") return `runtime: ${JSON.stringify(value)}`;
    if (name === "settings" || name === "env")
      return `${name}: ${JSON.stringify(Object.fromEntries([value.split("=")]))}`;
    return isTopLevel ? `${name}: ${JSON.stringify([value])}` : `table: ${JSON.stringify({ [name]: value })}`;
  },
  answer: (doubt, value) => `table: ${JSON.stringify(withAnswer({}, doubt, value))}`,
};
