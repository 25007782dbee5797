import { FatalError } from "@quorate/core";

/**
 * Creates the error for a refused question. The operator and any known subject see the reason, but the asker never
 * does.
 *
 * @param message Must contain no values or names.
 */
export function refusal(code: string, message: string, cause?: unknown): FatalError {
  return new FatalError(code, message, { docsPath: "operate/data-provider.md", cause });
}
