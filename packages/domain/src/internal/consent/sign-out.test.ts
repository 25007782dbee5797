import assert from "node:assert/strict";
import { test } from "node:test";
import type { Cookies } from "./cookies.ts";
import { finishLogin, submitSignOut, type Visit } from "./steps.ts";

const redirect = (url: string) => ({ kind: "redirect", url });
const toIssuer = (returns: boolean, url: string | undefined, secret = "link") => ({ secret, logout: { url, returns } });
const ending = { secret: "link", decision: "agreed" };

/** A browser with some cookies, at a provider without a login. */
function createVisit(contents: object) {
  const jar = new Map(Object.entries(contents));
  const cookies: Cookies = {
    get: (name) => jar.get(name),
    set: (name, value) => jar.set(name, value),
    clear: (name) => jar.delete(name),
  };
  return { jar, visit: { cookies } as Visit };
}

test("signing out ends the login, and keeps the issuer's session on file until the browser can return", () => {
  for (const returns of [true, false]) {
    const { jar, visit } = createVisit({ login: {}, ending, issuer: toIssuer(returns, "logout") });
    assert.deepEqual(submitSignOut(visit, "link"), redirect("logout"));
    assert.deepEqual([jar.has("login"), jar.get("ending"), jar.has("issuer")], [false, ending, returns]);
  }
});

test("signing out doesn't use another link's logout or decision", () => {
  for (const issuer of [undefined, toIssuer(true, "logout", "other"), toIssuer(false, undefined)]) {
    const { jar, visit } = createVisit({ login: {}, issuer });
    assert.deepEqual([submitSignOut(visit, "link"), jar.has("login")], [redirect("./link"), false]);
  }

  const { jar, visit } = createVisit({ ending: { ...ending, secret: "other" }, issuer: toIssuer(true, "logout") });
  submitSignOut(visit, "link");
  assert.deepEqual(jar.get("ending"), { secret: "link", decision: undefined });
});

test("a callback counts as a logout only without a code or an error, and if the issuer returns from one", async () => {
  const call = async (search: string, returns: boolean, decision?: string) => {
    const { jar, visit } = createVisit({ ending: { ...ending, decision }, issuer: toIssuer(returns, "logout") });
    return [await finishLogin(visit, new URLSearchParams(search)), jar.has("issuer")];
  };

  assert.deepEqual(await call("", true, "agreed"), [redirect("./link?agreed"), false]);
  assert.deepEqual(await call("", false), [redirect("./link"), true]);
  for (const search of ["code=1", "error=denied"]) assert.deepEqual(await call(search, true), [{ kind: "lost" }, true]);
});
