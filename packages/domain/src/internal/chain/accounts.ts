// What a data provider has earned, and what it still owes.
import type { Address, Quote } from "@quorate/core/internal";
import { decodeState, type OpenWork, readGasCosts } from "@quorate/service/internal";
import { createQuestions } from "../storage/questions.ts";
import type { State } from "../storage/state.ts";

/** A data provider's earnings in one week, starting on Monday in UTC. */
export type DomainEarnings = {
  /** The Monday, such as `2026-12-21`. */
  readonly week: string;
  /** Payments for answers and lost bonds, in base units. */
  readonly tokens: readonly {
    readonly token: Address;
    readonly answers: number;
    readonly paid: bigint;
    readonly lost: bigint;
  }[];
  /** Transaction costs in wei. */
  readonly gas: bigint;
};

type Week = { readonly tokens: Map<Address, DomainEarnings["tokens"][number]>; gas: bigint };

const DAY_MS = 86_400_000;

/** Sums income and costs by week, oldest first. */
export function sumEarnings({ db }: State): readonly DomainEarnings[] {
  const weeks = new Map<string, Week>();
  const getWeek = (ms: number): Week => {
    const daysSinceMonday = (new Date(ms).getUTCDay() + 6) % 7;
    const monday = new Date(ms - daysSinceMonday * DAY_MS).toISOString().slice(0, 10);
    const week = weeks.get(monday) ?? { tokens: new Map(), gas: 0n };
    weeks.set(monday, week);
    return week;
  };

  for (const { at, wei } of readGasCosts(db)) getWeek(at).gas += wei;

  const ended = db.prepare(
    `SELECT quote, status, ended_at FROM question JOIN audit ON question_id = question.id
     WHERE status IN ('answered', 'expired')`,
  );
  for (const row of ended.all()) {
    const { token, price, bond } = decodeState(row.quote as string) as Quote;
    const { tokens } = getWeek((row.ended_at as number) * 1_000);
    const sum = tokens.get(token) ?? { token, answers: 0, paid: 0n, lost: 0n };
    if (row.status === "answered") tokens.set(token, { ...sum, answers: sum.answers + 1, paid: sum.paid + price });
    else tokens.set(token, { ...sum, lost: sum.lost + bond });
  }

  return [...weeks]
    .map(([week, { tokens, gas }]) => ({ week, tokens: [...tokens.values()], gas }))
    .sort((a, b) => a.week.localeCompare(b.week));
}

/** Lists the quotes that may still be asked, and the questions that haven't ended. */
export function listOpenWork(state: State): readonly OpenWork[] {
  const questions = createQuestions(state);
  return (["quoted", "asked", "proven", "expiring"] as const)
    .flatMap((phase) => questions.inPhase(phase))
    .map(({ phase, quoteId, quote, deadline }) => ({
      kind: phase === "quoted" ? "quote" : "question",
      id: quoteId,
      until: deadline ?? quote.expiry,
    }));
}
