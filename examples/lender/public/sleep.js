export const IDLE_LIMIT_MS = 120_000;

/**
 * Notices that the page stood still for over two minutes, as on a sleeping device. Someone else may have woken it.
 *
 * @param {() => void} end Runs then.
 * @returns The function that checks at once, since a response can arrive before the next timer.
 */
export function guardSleep(end) {
  let awakeAt = Date.now();

  const check = () => {
    const gapMs = Date.now() - awakeAt;
    awakeAt = Date.now();
    if (gapMs > IDLE_LIMIT_MS) end();
  };
  setInterval(check, 1_000);
  return check;
}
