import type { Requirements } from "@quorate/core/internal";
import { isKnownEngine } from "./internal/engines.ts";

/**
 * Whether this build has the exact engine version that the requirements name.
 *
 * The operator's policy decides whether the host has enough memory and time.
 */
export function supports(requirements: Requirements): boolean {
  return isKnownEngine(requirements.engine);
}
