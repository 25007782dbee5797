import { queryStore } from "../data/query-stores.ts";
import { formatStoredStatement } from "./statements.ts";

/** What this browser asked, in words, by the question's id in small letters. The chain doesn't know it. */
export async function askedWords(): Promise<ReadonlyMap<string, string>> {
  return new Map(
    (await queryStore.list()).flatMap(({ queryId, statement, label }) => {
      const words = formatStoredStatement(statement);
      const parts = [label, words && `Is it true that ${words}?`].filter(Boolean);
      return parts.length === 0 ? [] : [[queryId.toLowerCase(), parts.join(": ")] as const];
    }),
  );
}
