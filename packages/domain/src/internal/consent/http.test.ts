import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import { ConsentSite } from "../../testing/consent-site.ts";
import { openVisit } from "../../testing/consent-visit.ts";
import type { DomainConfig } from "../config.ts";
import { openCookies } from "./cookies.ts";
import { createMailbox } from "./mailbox.ts";

test("a cookie is valid for its lifetime, unchanged and under its own name, and is secure behind TLS", async (t) => {
  const { site, visit } = await openVisit(t);
  let written = "";
  const open = (headers: Record<string, string>, secure = false) => {
    const append = (_: string, line: string): void => {
      written = line;
    };
    return openCookies(visit, { secure, get: (name: string) => headers[name] } as never, { append } as never);
  };

  const value = { id: "1", secret: "link", code: "1", idleAt: 0 };
  for (const [cookies, isSecure] of [
    [open({}), false],
    [open({}, true), true],
    [open({ origin: "https://pay.example" }), true],
  ] as const) {
    cookies.set("session", value);
    assert.equal(written.endsWith("; Secure"), isSecure);
  }

  site.world.clock.advance(119_000);
  assert.deepEqual(open({ cookie: written }).get("session"), value);
  assert.equal(open({ cookie: written.replace("=", "=AAAA") }).get("session"), undefined);
  assert.equal(open({ cookie: written.replace("session", "issuer") }).get("issuer"), undefined);
  site.world.clock.advance(1_000);
  assert.equal(open({ cookie: written }).get("session"), undefined);

  t.mock.method(visit.state.vault, "open", () => assert.fail("a bug"));
  assert.throws(() => open({ cookie: written }).get("session"), /a bug/);
});

test("reads and writes have their own quotas, and only an unexpected failure is logged", async (t) => {
  const warn = t.mock.fn();
  const site = await ConsentSite.start(
    t,
    { limits: { readsPerMinute: 4, writesPerMinute: 2 } },
    { ...silentLogger, warn },
  );
  const { url } = await site.invite();
  const request = async (init: RequestInit = {}, to = url) => (await fetch(to, { ...init, redirect: "manual" })).status;
  const decline = { method: "POST", body: new URLSearchParams({ action: "decline" }) };
  warn.mock.resetCalls();

  site.hasRelays = false;
  assert.equal(await request(), 503);
  site.hasRelays = true;
  assert.equal(await request({ headers: { "sec-fetch-site": "cross-site" } }), 200);
  assert.deepEqual([await request(decline), await request(decline), await request(decline)], [200, 200, 429]);
  assert.deepEqual([await request(), await request({}, new URL("callback", url).href)], [200, 200]);
  assert.deepEqual([await request(), await request({ method: "HEAD" }), warn.mock.callCount()], [429, 429, 1]);
});

test("the mailbox needs relays, and follows the configuration while that names any", (t) => {
  const configure = (url?: string) =>
    ({ chainId: 1, relays: url && { market: testAddress(1), urls: [url] } }) as DomainConfig;
  const list = (first?: string, later?: string) =>
    createMailbox(configure(first), () => configure(later), t.signal)?.listRelays();
  const [a, b] = ["https://a.example", "https://b.example"];
  assert.deepEqual([list(), list(a), list(a, b)], [undefined, [a], [b]]);
});
