import type { Engine } from "@quorate/core";
import { COMPAT_LIBRARIES } from "../../generated/compat.ts";
import { LIBRARIES } from "../../generated/platform.ts";
import { hasCompatLayer } from "../engines.ts";

/** Returns the source of a library that programs compile on first use, or an empty string. */
export function getLibrary(engine: Engine, name: string): string {
  if (hasCompatLayer(engine) && Object.hasOwn(COMPAT_LIBRARIES, name)) return COMPAT_LIBRARIES[name] as string;
  return Object.hasOwn(LIBRARIES, name) ? (LIBRARIES[name] as string) : "";
}
