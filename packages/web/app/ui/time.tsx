import type { ReactNode } from "react";
import { formatAgo, formatDuration, formatMoment } from "../lib/format.ts";

/** A chain timestamp, in the reader's time zone. */
export function Moment({ at }: { readonly at: number }): ReactNode {
  return <time dateTime={new Date(at * 1000).toISOString()}>{formatMoment(at)}</time>;
}

/** Time since or until a timestamp, by chain time. */
export function Relative({ at, now }: { readonly at: number; readonly now: number | undefined }): ReactNode {
  if (now === undefined) return <Moment at={at} />;
  const text = at > now ? `in ${formatDuration(at - now)}` : formatAgo(now - at);
  return (
    <time dateTime={new Date(at * 1000).toISOString()} title={formatMoment(at)}>
      {text}
    </time>
  );
}

/** Time left until a deadline, by chain time. */
export function Countdown({
  until,
  now,
  over,
}: {
  readonly until: number;
  readonly now: number | undefined;
  /** Shown after the deadline. */
  readonly over: string;
}): ReactNode {
  if (now === undefined) return <Moment at={until} />;
  return <span className="numeric">{now >= until ? over : `${formatDuration(until - now)} left`}</span>;
}
