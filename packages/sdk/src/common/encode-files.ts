import { type Package, utf8 } from "@quorate/core/internal";

type Content = Uint8Array | string;

/** Converts named contents to package files. Text is encoded as UTF-8. */
export function encodeFiles(
  files: ReadonlyMap<string, Content> | Readonly<Record<string, Content>>,
): Map<string, Uint8Array> {
  const entries: (readonly [string, Content])[] = files instanceof Map ? [...files] : Object.entries(files);
  return new Map(entries.map(([name, content]) => [name, typeof content === "string" ? utf8(content) : content]));
}

/** A package whose files may still be text, with all of them as bytes. */
export function toPackage(
  given: Pick<Package, "manifest"> & { readonly files: Parameters<typeof encodeFiles>[0] },
): Package {
  return { manifest: given.manifest, files: encodeFiles(given.files) };
}
