import { existsSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { parseFile } from "../input/json-file.ts";

/** Where `relay setup` saves a relay's settings. */
export function relaySettingsFile(home: string): string {
  return join(home, "relay", "settings.json");
}

/**
 * Reads a relay's settings without validating them, which the relay does.
 *
 * @param named - `--config`. Defaults to the file that `relay setup` wrote, if there is one.
 * @throws FatalError `CONFIG_INVALID`
 */
export function readRelaySettings(home: string, named: string | undefined): Record<string, unknown> {
  const file = named ?? relaySettingsFile(home);
  if (named === undefined && !existsSync(file)) return {};
  try {
    const value: unknown = parseFile(file);
    if (typeof value !== "object" || value === null || Array.isArray(value))
      throw new SyntaxError("It has no settings in braces");
    return value as Record<string, unknown>;
  } catch (error) {
    const why = error instanceof SyntaxError ? error.message : "Check the path";
    throw new FatalError("CONFIG_INVALID", `${file} cannot be read as settings. ${why}.`, { cause: error });
  }
}
