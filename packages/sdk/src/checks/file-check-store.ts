import { sealedFiles } from "../internal/sealed-files.ts";
import { type FileQueryStoreOptions, toKeyOption } from "../queries/storage/file-query-store.ts";
import type { CheckClient } from "./types.ts";

/** Stores checks in files, encrypted like queries. */
export function fileCheckStore(options: FileQueryStoreOptions): CheckClient["checkStore"] {
  return sealedFiles({ ...options, key: toKeyOption(options), what: "check" });
}
