import { hash } from "node:crypto";
import { CODE_SCRIPT, SESSION_SCRIPT } from "./scripts.ts";
import type { View } from "./sessions.ts";

/** Markup that is safe to send. */
export type Html = { readonly markup: string };

type Part = Html | string | false | undefined | readonly Part[];

/** Builds markup, and escapes every string in it. */
export function html(texts: TemplateStringsArray, ...parts: readonly Part[]): Html {
  return { markup: String.raw({ raw: texts }, ...parts.map(toMarkup)) };
}

function toMarkup(part: Part): string {
  if (!part) return "";
  if (typeof part === "string") return part.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  return "markup" in part ? part.markup : part.map(toMarkup).join("");
}

const STYLE = `
:root { color-scheme: light dark; --ground: #fff; --card: #f2f3f4; --line: #8b9199; --ink: #16191c; --soft: #565e66;
  --accent: #0f5f65; --warn: #fbeed3 }
@media (prefers-color-scheme: dark) {
  :root { --ground: #0e1113; --card: #1e2327; --ink: #e9edee; --soft: #a3adb5; --accent: #6cc6cb; --warn: #382a10 }
}
* { box-sizing: border-box; margin: 0 }
body { display: flex; flex-direction: column; max-width: 28rem; min-height: min(100dvh, 46rem); margin: auto;
  padding: 0 20px; background: var(--ground); color: var(--ink); font: 1rem/1.4 system-ui, sans-serif;
  overflow-wrap: anywhere }
header { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: baseline; gap: 0 12px; padding: 16px 0 }
header b { color: var(--accent); font-weight: 600 }
nav { display: flex; justify-content: center; font-size: .875rem }
nav a { flex: none; min-height: 24px; padding: 2px 8px; text-decoration: underline }
main { flex: 1; display: grid; gap: 12px; align-content: start }
h1 { font-size: 1.375rem; line-height: 1.25 }
dl, .alert { padding: 12px 14px; border-radius: 10px; background: var(--card) }
dd + dt { margin-top: 10px }
dt, small { color: var(--soft); font-size: .875rem }
.alert { background: var(--warn); font-size: .875rem }
footer { position: sticky; bottom: 0; padding: 12px 0; background: var(--ground) }
form { display: flex; flex-wrap: wrap; gap: 4px 8px }
input, button, a { min-height: 48px; padding: 12px 8px; border: 0; border-radius: 10px; font: inherit }
input { width: 100%; margin-top: 4px; border: 1px solid var(--line) }
[type=checkbox] { width: 24px; min-height: 24px; margin: 0 8px 0 0; vertical-align: middle }
button, a { flex: auto; background: none; color: var(--accent); text-align: center; text-decoration: none; cursor: pointer }
form > :first-child { width: 100%; background: var(--accent); color: var(--ground); font-weight: 600 }
footer .alert { margin-bottom: 8px }
.alert a { display: block; margin-top: 8px; border: 1px solid; font-size: 1rem; font-weight: 600 }
progress { width: 100%; accent-color: var(--accent) }
`;

const toSource = (text: string): string => `'sha256-${hash("sha256", text, "base64")}'`;

/** Allows the style sheet in the Content Security Policy. */
export const STYLE_SOURCE: string = toSource(STYLE);

/** Allows the scripts there. */
export const SCRIPT_SOURCES: string = [SESSION_SCRIPT, CODE_SCRIPT].map(toSource).join(" ");

/** The compiler rewrites a tagged template that holds this tag, with a helper that the build refuses. */
const SCRIPT_END: Html = { markup: "</script>" };

/** Goes on the screen that asks for a code. */
export const CODE_GUARD: Html = html`<script>${{ markup: CODE_SCRIPT }}${SCRIPT_END}`;

/** A screen's parts. The first action is the main one, and all of them stay in view. */
export type Content = { readonly title: string; readonly body: Html; readonly actions: readonly Part[] };

/** What stands around every screen. */
type Frame = {
  readonly provider: string;
  readonly language: string;
  readonly view: View | undefined;
  readonly signedInAs: Part;
  readonly idleWarning: Part;
  readonly links: Part;
};

/** Writes a whole page. Its window title is the same on every screen, since browsers keep it in their history. */
export function renderPage(frame: Frame, { title, body, actions }: Content): string {
  const { provider, language, view, signedInAs, idleWarning, links } = frame;
  const guard =
    view &&
    html`<script data-view="${view.id}" data-limit="${`${view.limitS}`}">${{ markup: SESSION_SCRIPT }}${SCRIPT_END}
<noscript><meta http-equiv="refresh" content="${`${view.limitS}`}; url=?left=${view.id}"></noscript>`;

  return html`<!doctype html>
<html lang="${language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${provider}</title>
<link rel="icon" href="data:,">
<style>${{ markup: STYLE }}</style>${guard}
<header><b>${provider}</b>${signedInAs}</header>
<main><h1>${title}</h1>${body}</main>
<footer>${idleWarning}<form id="form" method="post">${actions}</form>${links}</footer>
</html>`.markup;
}
