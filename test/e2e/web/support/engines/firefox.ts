// Debian's Firefox, over WebDriver BiDi.
import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createHome, type Driver, startProgram, TIMEOUT_MS, waitForOutput } from "./driver.ts";

type Send = <Result>(method: string, params: object) => Promise<Result>;
type Evaluated = { readonly result: { readonly value: string }; readonly exceptionDetails?: { readonly text: string } };

/** @param preferences As in about:config. */
export async function startFirefox(
  resources: AsyncDisposableStack,
  proxyPort: number,
  preferences: object = {},
): Promise<Driver> {
  const home = createHome(resources);
  const lines = Object.entries({ ...getOfflinePreferences(proxyPort), ...preferences }).map(
    ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
  );
  writeFileSync(join(home, "user.js"), lines.join(""));

  const args = ["--headless", "--no-remote", "--profile", home, "--remote-debugging-port=0", "about:blank"];
  const child = await startProgram(resources, ["firefox-esr", ...args], { HOME: home, MOZ_CRASHREPORTER_DISABLE: "1" });
  const send = await connect(await waitForOutput(child, /BiDi listening on (\S+)\n/));

  await send("session.new", { capabilities: {} });
  const { context } = await send<{ context: string }>("browsingContext.create", { type: "tab" });

  return {
    goto: (url) => send("browsingContext.navigate", { context, url, wait: "complete" }),
    async evaluate(expression) {
      const params = { expression, target: { context }, awaitPromise: true };
      const { result, exceptionDetails } = await send<Evaluated>("script.evaluate", params);
      if (exceptionDetails !== undefined) throw new Error(exceptionDetails.text);
      return result.value;
    },
  };
}

/** A session's proxy would come too late for the requests that Firefox makes as it starts. */
function getOfflinePreferences(proxyPort: number): object {
  return {
    "network.proxy.type": 1,
    "network.proxy.socks": "127.0.0.1",
    "network.proxy.socks_port": proxyPort,
    "network.proxy.socks5_remote_dns": true,
    "network.proxy.allow_bypass": false,
    "network.proxy.failover_direct": false,
    "network.dns.native-is-localhost": true,
    "network.dns.native_https_query": false,
    "network.trr.mode": 5,
    "network.connectivity-service.enabled": false,
    "network.captive-portal-service.enabled": false,
  };
}

async function connect(url: string): Promise<Send> {
  const socket = new WebSocket(`${url}/session`);
  const replies = new EventEmitter();
  const closed = new AbortController();
  socket.addEventListener("close", () => closed.abort(new Error("Firefox has closed the connection.")));
  socket.addEventListener("message", ({ data }) => {
    const reply = JSON.parse(data);
    replies.emit(String(reply.id), reply);
  });
  await once(socket, "open", { signal: closed.signal });

  let id = 0;
  return async (method, params) => {
    id += 1;
    socket.send(JSON.stringify({ id, method, params }));

    const signal = AbortSignal.any([closed.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    const [reply] = await once(replies, String(id), { signal });
    if (reply.type === "error") throw new Error(`${method}: ${reply.message}`);
    return reply.result;
  };
}
