// What a checker knows of engines, without loading the sandbox. rules.test.ts keeps the two in sync.
import type { Engine } from "@quorate/core/internal";

/** Every other version has a known difference, if only in its random numbers. */
const CURRENT_ENGINES: readonly string[] = ["wasi-p1@1.4.0", "wasi-p1@1.5.0", "quickjs@0.32.0+9", "quickjs@0.32.0+10"];

/** On these, a ready program gives its usual result, or fails for lack of a hash function. */
const READY_ENGINES: readonly string[] = [
  "quickjs@0.32.0+6",
  "quickjs@0.32.0+7",
  "quickjs@0.32.0+8",
  "quickjs@0.32.0+9",
  "quickjs@0.32.0+10",
];

/** Formats an engine as readers require it, such as `wasi-p1@1.3.0`. */
export function formatEngine({ name, version }: Engine): string {
  return `${name}@${version}`;
}

/** Whether new jobs use this engine. */
export function isCurrentEngine(engine: Engine): boolean {
  return CURRENT_ENGINES.includes(formatEngine(engine));
}

/** Whether ready programs are known to give their usual results on this engine. */
export function isReadyEngine(engine: Engine): boolean {
  return READY_ENGINES.includes(formatEngine(engine));
}
