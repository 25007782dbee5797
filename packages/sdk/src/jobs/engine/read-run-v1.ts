/** Converts a run of version 1, which has one shape for jobs and another for batches. It validates nothing. */
export function readRunV1(saved: Record<string, unknown>): unknown {
  if (saved.version !== 1) return saved;
  const { attempts, token, taskCount, perJob, leftOut, lostEarlier, isFinished, ...common } = saved;

  if (Array.isArray(attempts)) {
    const part = attempts.map((attempt, index) => ({
      ...attempt,
      panel: index === 0 ? "first" : "second",
      maxCost: saved.maxTotal,
    }));
    return { ...common, version: 2, parts: [part] };
  }

  const split = { token, taskCount, perJob, leftOut, lostEarlier };
  const finishedAt = isFinished === true ? 0 : undefined;
  return { ...common, version: 2, createdAt: 0, via: "relays", public: false, preferred: [], split, finishedAt };
}
