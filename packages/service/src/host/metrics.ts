import { setTimeout } from "node:timers/promises";
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";

/** A metrics registry with its factory methods. */
export type Metrics = {
  readonly registry: Registry;
  /** Returns the counter with this name, creating it if needed. */
  counter(name: string, help: string, labels?: readonly string[]): Counter<string>;
  /** Registers a gauge. `read` is called at each scrape. */
  gauge(name: string, help: string, labels?: readonly string[], read?: () => number): Gauge<string>;
  /** Registers a gauge with one value per label that `read` returns. */
  labelled(name: string, help: string, label: string, read: () => Iterable<readonly [string, number]>): void;
  /** Registers a histogram. Buckets use the unit in its name. */
  histogram(name: string, help: string, labels?: readonly string[], buckets?: readonly number[]): Histogram<string>;
  /** Everything in Prometheus' text format. */
  text(): Promise<string>;
  readonly contentType: string;
};

/**
 * Creates a separate registry, so that two services in one process don't mix.
 *
 * @param options `prefix` is `quorate_` by default. `defaults` adds memory, CPU and event loop metrics, starting at the
 *   first scrape, because monitoring the event loop wakes Node 100 times per second.
 */
export function createMetrics(options: { readonly prefix?: string; readonly defaults?: boolean } = {}): Metrics {
  const prefix = options.prefix ?? "quorate_";
  const registry = new Registry();
  let isDue = options.defaults === true;
  const withDefaults = (): Registry => {
    if (isDue) collectDefaultMetrics({ register: registry, prefix });
    isDue = false;
    return registry;
  };
  const reuse = <T>(name: string, make: () => T): T =>
    (registry.getSingleMetric(prefix + name) as T | undefined) ?? make();
  return {
    get registry() {
      return withDefaults();
    },
    contentType: registry.contentType,
    async text() {
      const isFirst = isDue;
      withDefaults();
      // Without a sample, the event loop lag would be NaN. Sampling runs every 10 ms, starting at the second tick.
      for (let samples = 0; isFirst && samples < 3; samples++) await setTimeout(11);
      return registry.metrics();
    },
    counter: (name, help, labels = []) =>
      reuse(name, () => new Counter({ name: prefix + name, help, labelNames: [...labels], registers: [registry] })),
    gauge: (name, help, labels = [], read) =>
      reuse(
        name,
        () =>
          new Gauge({
            name: prefix + name,
            help,
            labelNames: [...labels],
            registers: [registry],
            ...(read === undefined
              ? {}
              : {
                  collect() {
                    this.set(read());
                  },
                }),
          }),
      ),
    labelled: (name, help, label, read) =>
      void reuse(
        name,
        () =>
          new Gauge({
            name: prefix + name,
            help,
            labelNames: [label],
            registers: [registry],
            collect() {
              this.reset();
              for (const [value, number] of read()) this.set({ [label]: value }, number);
            },
          }),
      ),
    histogram: (name, help, labels = [], buckets) =>
      reuse(
        name,
        () =>
          new Histogram({
            name: prefix + name,
            help,
            labelNames: [...labels],
            registers: [registry],
            ...(buckets === undefined ? {} : { buckets: [...buckets] }),
          }),
      ),
  };
}
