import { setTimeout } from "node:timers/promises";
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";

/** A registry of metrics and what makes them. */
export type Metrics = {
  readonly registry: Registry;
  /** A number that only grows. The same name gives the same counter. */
  counter(name: string, help: string, labels?: readonly string[]): Counter<string>;
  /** A number that goes up and down; `read` is called at each collection. */
  gauge(name: string, help: string, labels?: readonly string[], read?: () => number): Gauge<string>;
  /** A gauge with a value for each label that `read` gives at a collection. */
  labelled(name: string, help: string, label: string, read: () => Iterable<readonly [string, number]>): void;
  /** A distribution; buckets in the unit of the name. */
  histogram(name: string, help: string, labels?: readonly string[], buckets?: readonly number[]): Histogram<string>;
  /** Everything in Prometheus' text format. */
  text(): Promise<string>;
  readonly contentType: string;
};

/**
 * Makes a registry of its own, so that two services in one process do not mix.
 *
 * @param options Prefix of all names, `quorate_` by default; with `defaults` also memory, CPU and event loop of the
 *   process, from the first reading on: to watch the event loop, Node wakes up 100 times a second.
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
      // Without a sample, the event loop's lag would be NaN. One is taken every 10 ms, from the second time on.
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
