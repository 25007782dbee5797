import { type Asker, getAsker, type QueryRecord, type QueryView } from "@quorate/sdk/internal/queries";
import { useEffect, useMemo, useState } from "react";
import { type Hex, isHash } from "viem";
import { onChange } from "../data/db.ts";
import { queryStore } from "../data/query-stores.ts";
import { readTitle } from "../data/question-titles.ts";
import { useAttention } from "../lib/attention.ts";
import { useEachBlock } from "../market/index.ts";
import { useQueryClient } from "./query-client.ts";
import { useSession } from "./session-provider.tsx";

/** The single steps of {@link useQueryClient}. */
export function useAsker(): Asker | undefined {
  const client = useQueryClient();
  return useMemo(() => client && getAsker(client), [client]);
}

/** A question that this browser asked: its stored record, its current status, and the title to show. */
export type OwnQuestion = {
  readonly record: QueryRecord;
  readonly view: QueryView;
  readonly title: string | undefined;
};

/** A counter that rises whenever any tab changes a stored question. */
function useQuestionChanges(): number {
  const [changes, setChanges] = useState(0);
  useEffect(
    () =>
      onChange(({ store }) => {
        if (store === "queries") setChanges((count) => count + 1);
      }),
    [],
  );
  return changes;
}

/** This browser's questions on this network, newest first. They're reread after each block and each change. */
export function useOwnQuestions(): {
  readonly questions: readonly OwnQuestion[] | undefined;
  readonly error: unknown;
} {
  const asker = useAsker();
  const { network, networkKey } = useSession();
  const changes = useQuestionChanges();
  const query = useEachBlock<readonly OwnQuestion[]>({
    queryKey: ["questions", networkKey, changes],
    enabled: asker !== undefined,
    placeholderData: (before) => before,
    queryFn: async (): Promise<readonly OwnQuestion[]> => {
      const all = await (asker as Asker).list();
      const records = all.filter(
        ({ chainId, market }) =>
          chainId === network.chainId && market.toLowerCase() === network.queryMarket?.toLowerCase(),
      );
      const questions = await Promise.all(
        records.map(async (record) => ({
          record,
          view: await (asker as Asker).resume(record.queryId),
          title: await readTitle(record, () => all, network.demo),
        })),
      );
      return questions.reverse();
    },
  });
  return { questions: query.data, error: query.error };
}

/** One question of this browser. */
export function useOwnQuestion(queryId: Hex): {
  /** Undefined while loading, or if this browser has no question with this ID. */
  readonly question: OwnQuestion | undefined;
  readonly isLoaded: boolean;
  readonly error: unknown;
} {
  const asker = useAsker();
  const { network, networkKey } = useSession();
  const changes = useQuestionChanges();
  const query = useEachBlock<OwnQuestion | null>({
    queryKey: ["question", networkKey, queryId, changes],
    enabled: asker !== undefined,
    placeholderData: (before) => before,
    queryFn: async (): Promise<OwnQuestion | null> => {
      const record = isHash(queryId) ? await queryStore.get(queryId) : undefined;
      if (record === undefined) return null;

      const title = await readTitle(record, queryStore.list, network.demo);
      return { record, view: await (asker as Asker).resume(queryId), title };
    },
  });
  useAttention(query.data?.view.stage === "asking" || query.data?.view.stage === "pending");
  return { question: query.data ?? undefined, isLoaded: query.isFetched, error: query.error };
}
