// Whose records a login opens. A number that has ended may be someone else's by now.

/** A job or a doubtful row that has a login. `endsAt` is in Unix seconds. */
type LoginHolder = { readonly id: number; readonly endsAt: number };

/**
 * The ID of the one subject who holds a login now.
 *
 * @param findFormer Finds whoever the login still opens if no current job has it.
 */
export function findLoginOwner(
  holders: readonly LoginHolder[],
  now: number,
  findFormer: () => number | undefined,
): number | undefined {
  const [id, other] = new Set(holders.filter(({ endsAt }) => endsAt >= now).map((holder) => holder.id));
  if (other !== undefined) return undefined;
  return id ?? findFormer();
}
