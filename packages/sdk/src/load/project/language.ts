import { JAVASCRIPT } from "./collected.ts";

/** Python and JavaScript have a launcher, and bring what they import. Any other program only gets its data. */
export type Language = "python" | "javascript" | "other";

const PYTHONS = /^python(-3\.1[13])?(-pandas(-backports)?)?$/;

/** By `runtime`, or else by the file's extension. */
export function findLanguage({ program, runtime }: { program: string; runtime?: string | undefined }): Language {
  const name = program.toLowerCase();
  if (runtime === undefined ? JAVASCRIPT.test(name) : runtime === "js") return "javascript";
  return (runtime === undefined ? name.endsWith(".py") : PYTHONS.test(runtime)) ? "python" : "other";
}
