/**
 * When the focused control disappears or is disabled, moves the focus to the nearest element around it. Otherwise a
 * keyboard or screen reader would start over at the top of the page.
 *
 * @returns A function that stops it.
 */
export function keepFocus(): () => void {
  let path: readonly HTMLElement[] = [];

  const remember = (event: FocusEvent): void => {
    path = event.composedPath().filter((node) => node instanceof HTMLElement);
  };

  const restore = (): void => {
    const [control] = path;
    const isLost = document.activeElement === document.body || document.activeElement === control;
    if (control === undefined || !isLost || canHoldFocus(control)) return;

    const container = path.find((element) => element !== document.body && canHoldFocus(element));
    if (container?.hasAttribute("tabindex") === false) container.tabIndex = -1;
    container?.focus({ preventScroll: true });
  };

  // Dialogs give the focus back themselves, in the next frame.
  const observer = new MutationObserver(() => requestAnimationFrame(() => requestAnimationFrame(restore)));
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ["disabled", "inert"] });
  document.addEventListener("focusin", remember);

  return () => {
    observer.disconnect();
    document.removeEventListener("focusin", remember);
  };
}

function canHoldFocus(element: HTMLElement): boolean {
  return element.isConnected && element.closest("[inert], :disabled") === null && element.getClientRects().length > 0;
}
