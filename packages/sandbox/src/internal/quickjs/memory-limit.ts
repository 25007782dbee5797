import type { Manifest } from "@quorate/core/internal";
import { PAGE_BYTES } from "../engine.ts";
import { isBare, isLikeNode } from "../engines.ts";
import { QUICKJS_INITIAL_PAGES } from "./module.ts";

/**
 * The program's stack inside the interpreter's memory. It overflows with a catchable error before a provider's native
 * stack does, so recursion ends at the same depth everywhere. In a browser, the native stack may overflow first, which
 * gives a report.
 */
const STACK_BYTES = 1_440 * 1_024;
const BARE_STACK_BYTES = 256 * 1_024;

/** Memory charged per extra stack byte. The parser uses 25 bytes of native stack for each, and the rest is a margin. */
const MEMORY_PER_STACK_BYTE = 39;
/** An eighth of the memory beyond the interpreter's own needs pays for extra stack, up to this cap. */
const MAX_MEMORY_FOR_STACK = 30 * 2 ** 20;

/**
 * Splits a JavaScript program's memory limit between heap and extra stack, so that the process needs no more in total.
 * The limit must cover the interpreter's own needs.
 */
export function splitMemoryLimit({ engine, limits: { memoryBytes } }: Manifest): {
  readonly memoryBytes: number;
  readonly stackBytes: number;
} {
  if (!isLikeNode(engine)) return { memoryBytes, stackBytes: isBare(engine) ? BARE_STACK_BYTES : STACK_BYTES };
  const forStack = Math.min(MAX_MEMORY_FOR_STACK, Math.floor((memoryBytes - QUICKJS_INITIAL_PAGES * PAGE_BYTES) / 8));
  return {
    memoryBytes: memoryBytes - forStack,
    stackBytes: STACK_BYTES + Math.floor(forStack / MEMORY_PER_STACK_BYTE),
  };
}
