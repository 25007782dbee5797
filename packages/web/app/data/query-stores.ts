import { sealSection } from "@quorate/sdk/internal";
import {
  decodeQueryRecord,
  decodeSubjectState,
  encodeQueryRecord,
  encodeSubjectState,
  type QueryStore,
  type SubjectStore,
} from "@quorate/sdk/internal/queries";
import { store } from "./db.ts";
import { listReadable, withNotices } from "./stores.ts";

const queries = withNotices("queries", sealSection(store, "queries", "query"));
const subjects = withNotices("subjects", sealSection(store, "subjects", "subject"));

/** The asker's store. */
export const queryStore: QueryStore = {
  put: (record) => queries.put(record.queryId, encodeQueryRecord(record)),
  async get(queryId) {
    const text = await queries.get(queryId);
    return text === undefined ? undefined : decodeQueryRecord(text);
  },
  async list() {
    const records = await listReadable(await queries.ids(), queryStore.get);
    return records.sort((a, b) => a.createdAt - b.createdAt || (a.queryId < b.queryId ? -1 : 1));
  },
  delete: queries.delete,
};

/** The subject's store. */
export const subjectStore: SubjectStore = {
  put: (state) => subjects.put(state.stateId, encodeSubjectState(state)),
  async get(stateId) {
    const text = await subjects.get(stateId);
    return text === undefined ? undefined : decodeSubjectState(text);
  },
};
