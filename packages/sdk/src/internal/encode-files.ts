import { utf8 } from "@quorate/core";

type Content = Uint8Array | string;

/** Converts named contents to package files. Text is encoded as UTF-8. */
export function encodeFiles(
  files: ReadonlyMap<string, Content> | Readonly<Record<string, Content>>,
): Map<string, Uint8Array> {
  const entries: (readonly [string, Content])[] = files instanceof Map ? [...files] : Object.entries(files);
  return new Map(entries.map(([name, content]) => [name, typeof content === "string" ? utf8(content) : content]));
}
