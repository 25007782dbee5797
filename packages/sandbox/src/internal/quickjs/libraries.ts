import type { Engine } from "@quorate/core/internal";
import { COMPAT_LIBRARIES } from "../../generated/compat.ts";
import { LIBRARIES } from "../../generated/platform.ts";
import { STREAM_LIBRARIES } from "../../generated/streams.ts";
import { hasCompatLayer, hasStreams } from "../engines.ts";

/** Returns the source of a library that programs compile on first use, or an empty string. */
export function getLibrary(engine: Engine, name: string): string {
  if (hasStreams(engine) && Object.hasOwn(STREAM_LIBRARIES, name)) return STREAM_LIBRARIES[name] as string;

  const source = Object.hasOwn(LIBRARIES, name) ? (LIBRARIES[name] as string) : "";
  if (!hasCompatLayer(engine)) return source;
  return Object.hasOwn(COMPAT_LIBRARIES, name) ? (COMPAT_LIBRARIES[name] as string) : withoutUtcAdvice(source);
}

/** Corrects an error message in the platform's code, whose source has to stay as released. */
export function withoutUtcAdvice(source: string): string {
  return source.replace("American English and UTC.", "American English.");
}
