import { queryStore } from "../data/query-stores.ts";
import { formatStoredStatement } from "./statements.ts";

/** The text of this browser's questions, by lowercase ID. It isn't on chain. */
export async function askedWords(): Promise<ReadonlyMap<string, string>> {
  return new Map(
    (await queryStore.list()).flatMap(({ queryId, statement, label }) => {
      const words = formatStoredStatement(statement);
      const parts = [label, words && `Is it true that ${words}?`].filter(Boolean);
      return parts.length === 0 ? [] : [[queryId.toLowerCase(), parts.join(": ")] as const];
    }),
  );
}
