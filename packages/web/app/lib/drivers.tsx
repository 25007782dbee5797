// A driver is a component that works on a job or a batch. It's mounted above the pages, so navigation doesn't end it.
import { type ComponentType, type ReactNode, useLayoutEffect, useState, useSyncExternalStore } from "react";
import { createStore, useStore } from "./store.ts";

type Driver = ComponentType<{ readonly id: string }>;

/** One entry for each component that needs a driver. */
const claims = createStore<readonly { readonly id: string; readonly Driver: Driver }[]>([]);
const states = createStore<Readonly<Record<string, unknown>>>({});

/** Mounts each driver that some component needs, once. */
export function Drivers(): ReactNode {
  const drivers = new Map(useStore(claims).map(({ id, Driver }) => [id, Driver]));
  return [...drivers].map(([id, Driver]) => <Driver key={id} id={id} />);
}

/** Keeps a driver mounted for as long as any component asks for its ID. */
export function useDriver(id: string | undefined, Driver: Driver): void {
  useLayoutEffect(() => {
    if (id === undefined) return;

    const claim = { id, Driver };
    claims.set([...claims.get(), claim]);
    return () => claims.set(claims.get().filter((other) => other !== claim));
  }, [id, Driver]);
}

/** Keeps a driver mounted while it works, and then until a page takes it over, which shows the error that ended it. */
export function useBackgroundDriver(id: string, isWorking: boolean, Driver: Driver): void {
  const [isHeld, setHeld] = useState(isWorking);
  const isTakenOver = useStore(claims).filter((claim) => claim.id === id).length > 1;
  if (isHeld !== isWorking && (isWorking || isTakenOver)) setHeld(isWorking);

  useDriver(isHeld ? id : undefined, Driver);
}

/** What a driver last published. */
export function useDriverState<T>(id: string | undefined): T | undefined {
  return useSyncExternalStore(states.subscribe, () => states.get()[id ?? ""] as T | undefined);
}

/** Publishes a driver's state after each render. */
export function usePublishedState(id: string, state: unknown): void {
  useLayoutEffect(() => states.set({ ...states.get(), [id]: state }), [id, state]);
  useLayoutEffect(() => () => states.set({ ...states.get(), [id]: undefined }), [id]);
}
