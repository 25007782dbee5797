import { FatalError } from "@quorate/core";
import type { SiteConfig } from "../../src/config.ts";
import { getFrameSources } from "../../src/serve/policy.ts";

/**
 * Enforces the configuration's rules on frames, since a static host may not send them as headers.
 *
 * @throws FatalError `SITE_FRAME_REFUSED` in a frame of a page that the operator didn't name.
 */
export function applyFramePolicy(site: SiteConfig): void {
  const policy = { httpEquiv: "Content-Security-Policy", content: `frame-src ${getFrameSources(site).join(" ")}` };
  document.head.append(Object.assign(document.createElement("meta"), policy));
  if (listAncestors().every((origin) => site.frameAncestors?.includes(origin))) return;
  throw new FatalError(
    "SITE_FRAME_REFUSED",
    `This app doesn't run inside another site's page unless its operator allows it. Open it directly: ${location.origin}${location.pathname}`,
    { docsPath: "operate/web-app.md#safe-app" },
  );
}

/** The origins of the pages around this one. An unknown one is empty. */
function listAncestors(): readonly string[] {
  if (parent === window) return [];
  if (location.ancestorOrigins !== undefined) return Array.from(location.ancestorOrigins);
  // Older versions of Firefox tell only the parent's.
  return [parent === top && document.referrer !== "" ? new URL(document.referrer).origin : ""];
}
