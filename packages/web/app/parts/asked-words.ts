import type { DemoPerson } from "../../src/config.ts";
import { queryStore } from "../data/query-stores.ts";
import { readTitle } from "../data/question-titles.ts";
import { describePerson } from "./person-words.ts";
import { formatStoredStatement } from "./statements.ts";

/** The text of this browser's questions, by lowercase ID. It isn't on chain. */
export async function askedWords(demo: DemoPerson | undefined): Promise<ReadonlyMap<string, string>> {
  const records = await queryStore.list();
  const texts = new Map<string, string>();

  for (const record of records) {
    const title = await readTitle(record, () => records, demo);
    const words = formatStoredStatement(record.statement);
    const parts = [title, record.about && describePerson(record.about), words && `Is it true that ${words}?`];
    const text = parts.filter(Boolean).join(": ");
    if (text !== "") texts.set(record.queryId.toLowerCase(), text);
  }
  return texts;
}
