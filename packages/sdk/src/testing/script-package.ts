import type { Package } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox/internal";
import { buildManifest } from "@quorate/testkit";

/** Packages a JavaScript program for the current engine. */
export function scriptPackage(source: string): Package {
  const manifest = buildManifest({ engine: { name: "quickjs", version: newestEngine("quickjs").version } });
  return { manifest, files: new Map([[manifest.program, new TextEncoder().encode(source)]]) };
}
