import { type Manifest, utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { newestEngine } from "@quorate/sandbox/internal";
import { buildManifest } from "@quorate/testkit";
import { identifyProgram } from "../programs/identify/identify-program.ts";
import type { IdentifiedJob } from "../programs/rules/coverage.ts";

/** A job as a check has identified it, with a ready program by name or else a script's source in `main.js`. */
export function buildJob(
  program: string,
  texts: Record<string, string> = {},
  changes: Partial<Manifest> = {},
): IdentifiedJob {
  const manifest = buildManifest({ engine: newestEngine("quickjs"), ...changes });
  const files = new Map(Object.entries({ "main.js": program, ...texts }).map(([name, text]) => [name, utf8(text)]));

  const ready = findProgram(program);
  const identified = ready && { ...ready, kind: "ready", file: "main.js", args: manifest.args };
  return { manifest, files, program: identified ?? identifyProgram({ manifest, files }) } as IdentifiedJob;
}
