import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import * as z from "zod";

/** Undefined if the file doesn't exist. */
export function readText(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, "utf8").replace(/^\uFEFF/, "") : undefined;
}

/** Undefined if the file doesn't exist. */
export function readJson<T>(path: string, schema: z.ZodType<T>): T | undefined {
  const text = readText(path);
  if (text === undefined) return undefined;

  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    throw new Error(`${path} is invalid:\n${error instanceof z.ZodError ? z.prettifyError(error) : error}`);
  }
}

/** A crash leaves either the old content or the new. */
export function writeTextAtomic(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.tmp`, text, { flush: true });
  renameSync(`${path}.tmp`, path);
}

export function writeJsonAtomic(path: string, value: unknown): void {
  writeTextAtomic(path, `${JSON.stringify(value, undefined, 2)}\n`);
}
