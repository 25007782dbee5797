/**
 * Runs in the page, and ends each click on the control where it began.
 *
 * Playwright checks its target only when the mouse button goes down. If something loads above the control before the
 * button comes up, the control has moved away, and the click is lost without an error.
 */
export function holdPress(): void {
  const capture = ({ isTrusted, pointerType, pointerId, target }: PointerEvent): void => {
    if (!isTrusted || pointerType !== "mouse" || !(target instanceof Element)) return;
    // A menu opens on the way down, and takes the pointer over.
    if (target.closest("a, label, button:not([aria-haspopup])") === null) return;

    // React Aria releases any capture on `pointerdown`, which `mousedown` follows.
    const hold = (): void => void (target.isConnected && target.setPointerCapture(pointerId));
    addEventListener("mousedown", hold, { capture: true, once: true });
  };

  addEventListener("pointerdown", capture, { capture: true });
}
