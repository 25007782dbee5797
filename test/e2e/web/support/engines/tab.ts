// A tab in any of the three browser engines. Playwright drives only its own builds of Firefox and WebKit.
import { chromium } from "@playwright/test";
import { chromiumOptions, launchChromium } from "../../../../../scripts/lib/chromium.ts";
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

/** Chromium with the back/forward cache, which Playwright turns off because it loses track of a restored page. */
export async function startCachingChromium(resources: AsyncDisposableStack, proxyPort: number): Promise<Driver> {
  const options = chromiumOptions("--enable-bfcache", `--proxy-server=127.0.0.1:${proxyPort}`);
  const browser = await chromium.launch({ ...options, ignoreDefaultArgs: ["--disable-back-forward-cache"] });
  const page = await resources.use(browser).newPage();
  const session = await page.context().newCDPSession(page);

  return {
    goto: (url) => session.send("Page.navigate", { url }),
    async evaluate(expression) {
      const { result, exceptionDetails } = await session.send("Runtime.evaluate", { expression, awaitPromise: true });
      if (exceptionDetails !== undefined) throw new Error(result.description);
      return result.value;
    },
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
