import type { Package } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { buildManifest } from "@quorate/testkit";

/**
 * A package of one JavaScript program, for today's engine.
 *
 * @param source The program.
 */
export function scriptPackage(source: string): Package {
  const manifest = buildManifest({ engine: { name: "quickjs", version: newestEngine("quickjs").version } });
  return { manifest, files: new Map([[manifest.program, new TextEncoder().encode(source)]]) };
}
