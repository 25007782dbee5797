import { foldJobEvent, type JobEvent, type JobFacts } from "@quorate/core/internal";

/** A job event and its block. */
export type PlacedEvent = { readonly block: number; readonly event: JobEvent };

/** Events without an opening are ignored, because the start of a job can be pruned while the rest remains. */
export function foldEvents(events: readonly PlacedEvent[], before?: JobFacts): JobFacts | undefined {
  return events.reduce<JobFacts | undefined>((facts, { event }) => {
    const isOrphan = facts === undefined ? event.eventName !== "JobOpened" : isEarlyCallback(facts, event);
    return isOrphan ? facts : foldJobEvent(facts, event);
  }, before);
}

/** A callback can be retried long after a settlement that was in a gap. */
function isEarlyCallback({ settled }: JobFacts, { eventName }: JobEvent): boolean {
  return eventName === "CallbackCalled" && settled === undefined;
}
