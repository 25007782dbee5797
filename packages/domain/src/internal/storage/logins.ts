// Whose records a login opens. A number that has ended may be someone else's by now.

/** A job or a doubtful row that has a login. `endsAt` is in Unix seconds. */
type LoginHolder = { readonly id: number; readonly endsAt: number };

/**
 * The ID of the one subject who holds a login now.
 *
 * @param findOwner Finds whoever has it as their own reference. That only counts if no job has ever had it.
 */
export function findLoginOwner(
  holders: readonly LoginHolder[],
  now: number,
  findOwner: () => { readonly id: number; readonly hasOnlyJobs: boolean } | undefined,
): number | undefined {
  if (holders.length === 0) {
    const owner = findOwner();
    return owner?.hasOnlyJobs ? undefined : owner?.id;
  }

  const [id, other] = new Set(holders.filter(({ endsAt }) => endsAt >= now).map((holder) => holder.id));
  return other === undefined ? id : undefined;
}
