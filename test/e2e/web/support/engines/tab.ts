// A tab in any of the three browser engines. Playwright drives only its own builds of Firefox and WebKit.
import { launchChromium } from "../../../../../scripts/lib/chromium.ts";
import { type Driver, type StartDriver, startClosedProxy, TIMEOUT_MS } from "./driver.ts";
import { startFirefox } from "./firefox.ts";
import { startWebKit } from "./webkit.ts";

export const ENGINES: Readonly<Record<"Chromium" | "Firefox" | "WebKit", StartDriver>> = {
  Chromium: startChromium,
  Firefox: startFirefox,
  WebKit: startWebKit,
};

export type Tab = AsyncDisposable &
  Omit<Driver, "evaluate"> & {
    /** Calls a function in the page. Its arguments and result travel as JSON. */
    call<Args extends unknown[], Result>(task: (...args: Args) => Result, ...args: Args): Promise<Awaited<Result>>;
  };

/** Starts a browser that reaches only loopback. */
export async function openTab(start: StartDriver): Promise<Tab> {
  await using starting = new AsyncDisposableStack();
  const { evaluate, ...driver } = await start(starting, await startClosedProxy(starting));
  const resources = starting.move();

  return {
    ...driver,
    async call(task, ...args) {
      const call = `(${task})(...${JSON.stringify(args)})`;
      return JSON.parse(await evaluate(`(async () => JSON.stringify({ value: await ${call} }))()`)).value;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

async function startChromium(resources: AsyncDisposableStack, proxyPort: number): Promise<Driver> {
  // Debian's headless shell crashes on any address out of bounds that is left to the processor to notice.
  const flags = ["--js-flags=--wasm-enforce-bounds-checks", `--proxy-server=127.0.0.1:${proxyPort}`];
  const page = await resources.use(await launchChromium(...flags)).newPage();
  page.setDefaultTimeout(TIMEOUT_MS);

  return {
    goto: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
  };
}
