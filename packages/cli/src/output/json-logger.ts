import type { Logger } from "@quorate/core";
import { createLogger } from "@quorate/service/internal";

/** Writes warnings to stderr as JSON lines. */
export const jsonLogger: Logger = createLogger({ level: "warn", stream: process.stderr });
