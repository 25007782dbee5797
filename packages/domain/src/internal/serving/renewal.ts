// Gives records back the answers of earlier years. Everybody's year begins on January 1 in UTC, and renewals run at
// midnight, so that a new root says nothing about when someone was hired, got a raise or gave their last answer.
import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Logger } from "@quorate/core/internal";
import { getYearStart } from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import { createPacer } from "../pacer.ts";
import type { HostedKeys } from "../storage/hosted-keys.ts";
import type { Records, StoredRecord } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import type { Subjects } from "../storage/subjects.ts";
import type { Uses } from "../storage/uses.ts";
import { createViewLog } from "../storage/view-log.ts";

type RenewalPorts = {
  readonly state: State;
  readonly datasets: readonly Dataset[];
  readonly subjects: Subjects;
  readonly hostedKeys: HostedKeys;
  readonly records: Records;
  readonly uses: Uses;
  /** How long a consent can be used. */
  readonly keyLifeS: number;
  /** In Unix seconds. */
  readonly now: () => number;
  readonly logger: Logger;
};

/** Renews the budgets that are due, unless it has already done so today. The next root has the new leaves. */
export type Renewal = (signal: AbortSignal) => Promise<void>;

const DAY_S = 86_400;

/** Creates a {@link Renewal}. */
export function createRenewal(ports: RenewalPorts): Renewal {
  const { state, datasets, subjects, hostedKeys, records, uses, keyLifeS, now, logger } = ports;
  const views = createViewLog(state);
  let lastDay: number | undefined;

  /** Returns whether the lane was renewed. */
  const renewLane = (subjectId: number, lane: Uint8Array, yearStart: number): boolean => {
    const isInLane = ({ leaf, body }: StoredRecord): boolean =>
      leaf !== 0n && Buffer.from(lane).equals(uses.getLane(subjectId, body.topic, body.validFrom));
    const affected = datasets.map((dataset) => ({
      dataset,
      originals: records.of(subjectId, dataset.id).filter(isInLane),
      copies: records.copies(subjectId, dataset.id).filter(isInLane),
    }));

    // A consent names the leaf, so a new one would void it. Each consent follows a view.
    const hasAnswers = affected.some(({ originals }) => originals.some(({ body }) => !uses.isSpent(subjectId, body)));
    if (hasAnswers && views.hasSince(subjectId, now() - keyLifeS)) return false;

    uses.renew(lane, yearStart);

    // If a copy waited for the next consent, its root would show that asker that they're the year's first.
    const subject = subjects.byId(subjectId);
    for (const { dataset, originals, copies } of affected) {
      for (const record of originals) records.rehash(dataset, record, subject.keys);
      for (const copy of copies) records.rehash(dataset, copy, hostedKeys.enroll(subject));
    }
    return true;
  };

  return async (signal) => {
    const today = Math.floor(now() / DAY_S);
    if (today === lastDay) return;

    const yearStart = getYearStart(today * DAY_S);
    const due = [...uses.listRenewable(yearStart)];
    const pacer = createPacer(signal);
    let renewed = 0;

    while (due.length > 0) {
      await pacer.pause();
      inTransaction(state.db, () => {
        for (let next = due.pop(); next !== undefined; next = pacer.isDue() ? undefined : due.pop())
          if (renewLane(next.subjectId, next.lane, yearStart)) renewed += 1;
      });
    }

    lastDay = today;
    if (renewed > 0) logger.info("budgets_renewed", { records: renewed });
  };
}
