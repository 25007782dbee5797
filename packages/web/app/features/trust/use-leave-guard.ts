import { useEffect, useRef, useState } from "react";

/** A departure that waits for the user's answer. */
export type LeaveGuard = { readonly isAsking: boolean; readonly leave: () => void; readonly stay: () => void };

/** While a page has unsaved changes, holds back every way out of it: links, the search, Back, and closing the tab. */
export function useLeaveGuard(isChanged: boolean): LeaveGuard {
  const [target, setTarget] = useState<string>();
  const listening = useRef<AbortController>(undefined);

  useEffect(() => {
    if (!isChanged) return;

    const here = location.href;
    const hold = (): void => {
      if (location.href === here) return;
      setTarget(location.href);
      history.replaceState(null, "", here);
    };

    // The address is put back before the router reads it.
    const controller = new AbortController();
    const options = { capture: true, signal: controller.signal };
    addEventListener("popstate", hold, options);
    addEventListener("hashchange", hold, options);
    addEventListener("beforeunload", (event) => event.preventDefault(), options);

    listening.current = controller;
    return () => controller.abort();
  }, [isChanged]);

  return {
    isAsking: target !== undefined,
    stay: () => setTarget(undefined),
    leave() {
      listening.current?.abort();
      if (target !== undefined) location.replace(target);
    },
  };
}
