import { checkOptions } from "@quorate/core/internal";
import { sealedFiles } from "../../store/sealed-files.ts";
import { type FileQueryStoreOptions, toKeyOption } from "./file-query-store.ts";
import { decodeSubjectState, encodeSubjectState, type SubjectStore } from "./subject-store.ts";

/**
 * Stores a subject's state in files. Writes are atomic, so a crash leaves either the old state or the new one.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a state needs a passphrase) or
 *   `KEY_STORE_PASSPHRASE_WRONG`.
 */
export function fileSubjectStore(options: FileQueryStoreOptions): SubjectStore {
  checkOptions("fileSubjectStore", options, { directory: true, passphrase: true, key: true });
  const files = sealedFiles({ ...options, key: toKeyOption(options), what: "subject" });
  return {
    put: (state) => files.put(state.stateId, encodeSubjectState(state)),
    async get(stateId) {
      const text = await files.get(stateId);
      return text === undefined ? undefined : decodeSubjectState(text);
    },
  };
}
