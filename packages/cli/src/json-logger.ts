import type { Logger } from "@quorate/core";
import { createLogger } from "@quorate/service";

/** Writes warnings to standard error, a line of JSON each. */
export const jsonLogger: Logger = createLogger({ level: "warn", stream: process.stderr });
