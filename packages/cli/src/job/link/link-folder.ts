// What the state folder has about a link. It never has its key.
import { join } from "node:path";
import type { Link, LinkNotes } from "@quorate/sdk/internal/links";
import { fileRunStore } from "@quorate/sdk/node";

/** Where the organizer's whole mapping is, if it has private filters, which a link leaves out. */
export function getPrivateMappingPath(home: string, { hash }: Link): string {
  return join(home, "links", hash, "mapping.json");
}

/** Where the SDK notes the link's jobs. */
export function getLinkNotes(home: string, { hash }: Link): LinkNotes {
  return fileRunStore({ directory: join(home, "links", hash) });
}
