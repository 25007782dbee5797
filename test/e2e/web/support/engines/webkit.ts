// Debian's WebKitGTK, over WebDriver. It has no headless mode, so it draws on a virtual display.
import { expect } from "@playwright/test";
import { freePorts } from "@quorate/testkit";
import { createHome, type Driver, startProgram, TIMEOUT_MS, waitForOutput } from "./driver.ts";

/** @param pageLoadStrategy `none` for a test that uses the history, after which the driver would wait forever. */
export async function startWebKit(
  resources: AsyncDisposableStack,
  proxyPort: number,
  pageLoadStrategy: "normal" | "none" = "normal",
): Promise<Driver> {
  const server = await startServer(resources);

  // The browser reads past the end of the `proxy` capability's `noProxy` list, and sometimes crashes on what it finds.
  const proxy = [`--proxy=http://127.0.0.1:${proxyPort}`, "--ignore-host=localhost", "--ignore-host=127.0.0.1"];
  const alwaysMatch = {
    "webkitgtk:browserOptions": { args: ["--automation", ...proxy] },
    pageLoadStrategy,
    timeouts: { script: TIMEOUT_MS, pageLoad: TIMEOUT_MS },
  };
  const { sessionId } = await send<{ sessionId: string }>(`${server}/session`, { capabilities: { alwaysMatch } });
  const session = `${server}/session/${sessionId}`;

  return {
    goto: (url) => send(`${session}/url`, { url }),
    evaluate: (expression) => send(`${session}/execute/sync`, { script: `return ${expression};`, args: [] }),
  };
}

async function startServer(resources: AsyncDisposableStack): Promise<string> {
  const home = createHome(resources);

  // Xvfb picks a free display itself, so parallel tests can't take the same one.
  const screen = await startProgram(resources, ["Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-noreset"], {});
  const display = await waitForOutput(screen, /^(\d+)\n/m);

  const port = await freePorts(1);
  await startProgram(resources, ["WebKitWebDriver", "--host=127.0.0.1", `--port=${port}`], {
    HOME: home,
    DISPLAY: `:${display}`,
    LANG: "C.UTF-8",
    // There's no desktop and no GPU.
    DBUS_SESSION_BUS_ADDRESS: "disabled:",
    NO_AT_BRIDGE: "1",
    WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  });

  const server = `http://127.0.0.1:${port}`;
  await expect(() => send(`${server}/status`, undefined, 5_000)).toPass({ timeout: TIMEOUT_MS });
  return server;
}

async function send<Value>(url: string, body?: object, timeoutMs: number = TIMEOUT_MS): Promise<Value> {
  const post = body && { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(url, { ...post, signal: AbortSignal.timeout(timeoutMs) });

  const { value } = await response.json();
  if (!response.ok) throw new Error(`${url}: ${value.error}: ${value.message}`);
  return value;
}
