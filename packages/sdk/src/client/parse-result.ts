import type { WithResult } from "./job-request.ts";

/** Adds a program's output as a value, if it's a JSON object. */
export function withResult<Output extends { readonly text: string }>(output: Output): Output & WithResult {
  try {
    return { ...output, result: output.text.startsWith("{") ? JSON.parse(output.text) : undefined };
  } catch {
    return { ...output, result: undefined };
  }
}
