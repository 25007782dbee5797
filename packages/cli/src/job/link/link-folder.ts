// What the state folder has about a link. It never has its key.
import { join } from "node:path";
import type { Link } from "@quorate/sdk/internal/links";

/** Where the organizer's whole mapping is, if it has private filters, which a link leaves out. */
export function getPrivateMappingPath(home: string, { hash }: Link): string {
  return join(home, "links", hash, "mapping.json");
}
