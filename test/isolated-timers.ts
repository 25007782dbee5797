// Preloaded before test files, which share a process. Node cancels a mock timer by its position in the queue, even one
// from an earlier test. So a keep-alive socket that closes late could cancel another test's timer, which then hangs.
import { mock } from "node:test";

const prototype: typeof mock.timers = Object.getPrototypeOf(mock.timers);
const { enable } = prototype;
const sessions = new WeakMap<object, symbol>();

prototype.enable = function (options): void {
  const realStart = setTimeout;
  enable.call(this, options);
  if (setTimeout === realStart) return;

  const session = Symbol();
  const clear = clearTimeout;
  globalThis.setTimeout = new Proxy(setTimeout, {
    apply(target, self, parameters): object {
      const timer = Reflect.apply(target, self, parameters);
      sessions.set(timer, session);
      return timer;
    },
  });
  globalThis.clearTimeout = (timer): void => {
    if ((sessions.get(Object(timer)) ?? session) === session) clear(timer);
  };
};
