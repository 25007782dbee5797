import type { Manifest } from "@quorate/core";
import { PAGE_BYTES } from "../engine.ts";
import { isBare, isLikeNode } from "../engines.ts";
import { QUICKJS_INITIAL_PAGES } from "./module.ts";

/**
 * Stack of a program inside the interpreter's memory, bytes. It ends in an error that the program can catch, before the
 * stack of a provider's process would end, so that recursion ends alike everywhere. In a browser the host's own stack
 * may end first: the run is a report then.
 */
const STACK_BYTES = 1_440 * 1_024;
const BARE_STACK_BYTES = 256 * 1_024;

/**
 * Memory that a byte of more stack costs. The parser takes 25 bytes of the process's stack for it, and the rest is a
 * margin.
 */
const MEMORY_PER_STACK_BYTE = 39;
/** Of a program's memory limit, an eighth of what the interpreter leaves pays for more stack, up to this. */
const MAX_MEMORY_FOR_STACK = 30 * 2 ** 20;

/**
 * Shares a JavaScript program's memory limit out. More stack is taken from it, so that a process needs no more than
 * before.
 *
 * @param manifest Engine and limits; the memory is at least what the interpreter needs.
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
