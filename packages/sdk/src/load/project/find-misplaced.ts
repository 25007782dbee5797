import { basename, extname, join } from "node:path";
import { safeFileNames } from "@quorate/core/internal";
import type { TraceEvent } from "@quorate/sandbox/internal/project";
import { listAncestors, toRelative } from "./disk.ts";
import type { Gap } from "./find-gaps.ts";
import type { Layout } from "./layout.ts";
import { stat } from "./local-files.ts";
import type { SentFiles } from "./sent-files.ts";

type Seen = {
  readonly events: readonly TraceEvent[];
  /** The data files that the run opened. */
  readonly opened: readonly string[];
  readonly errors: string;
};

/** Finds the data that a program looked for by its last name, or with underscores, while it's sent under its path. */
export function findMisplaced(layout: Layout, sent: SentFiles, { events, opened, errors }: Seen): readonly Gap[] {
  const { cwd, named } = layout;
  const missed = events.flatMap((event) => (event[0] === "missed" ? (sent.toLocal(event[1]) ?? []) : []));
  const wanted = new Set(missed.filter((path) => stat(path) === undefined).flatMap(listAncestors));

  // A program may try several places, and find it in another.
  const used = new Set(opened.flatMap(listAncestors));
  const isUnused = (path: string): boolean => errors !== "" || !used.has(path);

  return [...named].flatMap(([path, source]) => {
    const last = basename(path);
    const places = [last, ...safeFileNames([last])].map((name) => join(cwd, name));
    const place = places.find((each) => wanted.has(each) && !sent.has(each));
    if (place === undefined || !isUnused(path) || (extname(last) === "" && errors === "")) return [];

    return [{ kind: "misplaced", path: toRelative(cwd, place), names: [sent.show(source)] }];
  });
}
