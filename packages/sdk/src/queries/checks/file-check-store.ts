import { join } from "node:path";
import { sealedFiles } from "../../store/sealed-files.ts";
import { type FileQueryStoreOptions, toKeyOption } from "../storage/file-query-store.ts";
import { type CheckStore, toCheckStore } from "./check-store.ts";

/** Stores checks in files, encrypted like queries. */
export function fileCheckStore(options: FileQueryStoreOptions): CheckStore {
  const open = (directory: string) => sealedFiles({ ...options, directory, key: toKeyOption(options), what: "check" });
  return toCheckStore(open(options.directory), open(join(options.directory, "reported")));
}
