// The page's scripts. They take personal data off the screen, which a server can't. Every page works without them.

import { IDLE_LIMIT_S } from "./cookies.ts";
import { DOUBLE_TAP_S } from "./links.ts";

const WARNING_S = 30;

/**
 * For a session's screens. It runs before their content is parsed, and reads the wall clock, since timers stop while a
 * tablet sleeps. `?left` ends only this screen's session, so a forgotten tab can't sign the next person out.
 */
export const SESSION_SCRIPT: string = `
const { view, limit } = document.currentScript.dataset;
const cookie = "quorate-view-" + view + "=";
const deadline = Date.now() + limit * 1000;
const timer = setInterval(checkIdle, 1000);
let submittedAt = 0;

function erase() {
  clearInterval(timer);
  document.cookie = cookie + "; Max-Age=0";
  document.documentElement.hidden = true;
  document.body?.replaceChildren();
}
function leave() {
  erase();
  location.replace("?left=" + view);
}
function checkIdle() {
  if (Date.now() >= deadline) return leave();
  const warning = document.getElementById("idle");
  if (!warning?.hidden || Date.now() < deadline - ${WARNING_S * 1_000}) return;
  warning.hidden = false;
  warning.querySelector("a").focus();
}

if (performance.getEntriesByType("navigation")[0]?.type === "back_forward") leave();
addEventListener("pagehide", erase);
addEventListener("pageshow", (event) => event.persisted && leave());
addEventListener("submit", (event) => {
  if (Date.now() < submittedAt + ${DOUBLE_TAP_S * 1_000}) event.preventDefault();
  else submittedAt = Date.now();
});
document.addEventListener("visibilitychange", () => {
  if (!document.hidden && !submittedAt && !document.cookie.includes(cookie)) leave();
});
`;

/** For the code's field, since a code that was typed and never sent still opens the record. */
export const CODE_SCRIPT: string = `{
const form = () => document.getElementById("form");
let typedAt = Infinity;
addEventListener("input", () => { typedAt = Date.now(); });
addEventListener("pagehide", () => form()?.reset());
setInterval(() => Date.now() >= typedAt + ${IDLE_LIMIT_S * 1_000} && form()?.reset(), 1000);
}`;
