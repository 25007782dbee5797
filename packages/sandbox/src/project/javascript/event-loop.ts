// The engine has timers, but doesn't say when the last one has run, which is when Node's process ends.
import { type Call, define, globals } from "./engine.ts";

type Timer = { hasRef(): boolean };
type Start = (callback: Call, ...values: unknown[]) => Timer;

type Hooks = {
  /** Gets what a callback threw. It throws again unless the program handles that. */
  readonly onError: (error: unknown) => void;
  /** Called when nothing is left to wait for. It may start more. */
  readonly onDrain: () => void;
  /** Called once, if that started nothing. */
  readonly onEnd: () => void;
};

export type EventLoop = {
  /** Runs a callback as one turn of the loop. */
  run(callback: () => unknown): void;
  nextTick(callback: Call, ...values: unknown[]): void;
};

/** Replaces the global timers. */
export function startEventLoop({ onError, onDrain, onEnd }: Hooks): EventLoop {
  const afterPromises = globals.setImmediate as Start;
  const stop = globals.clearTimeout as Call;
  const timers = new Map<number, Timer>();
  const ticks: (() => unknown)[] = [];
  let turns = 0;

  function guard(callback: () => unknown): void {
    try {
      callback();
    } catch (error) {
      onError(error);
    }
  }

  function runTicks(): void {
    while (ticks.length > 0) for (const tick of ticks.splice(0)) guard(tick);
  }

  function isBusy(): boolean {
    for (const timer of timers.values()) if (timer.hasRef()) return true;
    return false;
  }

  /** Calls `next` if the program still waits for nothing once this turn's promises have settled. */
  function whenIdle(next: () => void): void {
    turns += 1;
    const turn = turns;
    afterPromises(() => {
      if (turn === turns && !isBusy()) next();
    });
  }

  function drain(): void {
    guard(onDrain);
    runTicks();
    whenIdle(onEnd);
  }

  function run(callback: () => unknown): void {
    guard(callback);
    runTicks();
    whenIdle(drain);
  }

  for (const name of ["Timeout", "Interval", "Immediate"]) {
    const start = globals[`set${name}`] as Start;

    define(globalThis, `set${name}`, (callback: Call, ...values: unknown[]): Timer => {
      if (typeof callback !== "function") throw new TypeError("A timer takes a function.");

      const timer = start(
        (...given) => {
          if (name !== "Interval") timers.delete(Number(timer));
          run(() => callback.apply(timer, given));
        },
        ...values,
      );
      timers.set(Number(timer), timer);
      return timer;
    });
    define(globalThis, `clear${name}`, (timer: unknown): void => {
      timers.delete(Number(timer));
      stop(timer);
    });
  }

  return {
    run,
    nextTick(callback, ...values) {
      if (ticks.push(() => callback(...values)) === 1) queueMicrotask(runTicks);
    },
  };
}
