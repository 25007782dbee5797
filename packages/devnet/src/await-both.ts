/** Like `Promise.all`, but a failure waits for the other task, so that it starts nothing after the cleanup. */
export async function awaitBoth<A, B>(first: Promise<A>, second: Promise<B>): Promise<[A, B]> {
  await Promise.allSettled([first, second]);
  return Promise.all([first, second]);
}
