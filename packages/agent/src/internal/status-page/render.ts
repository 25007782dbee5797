import type { Address } from "@quorate/core/internal";
import type { CheckResult } from "@quorate/service/internal";
import type { Refusal } from "../offers/refusals.ts";
import type { RunningJob } from "../runtime/agent-status.ts";
import { type Html, html } from "./html.ts";

/** One token's figures, in base units. */
export type TokenView = {
  format(amount: bigint): string;
  readonly price: bigint;
  /** Undefined if the chain couldn't be read. */
  readonly funds: { readonly free: bigint; readonly locked: bigint } | undefined;
  /** Whether gas is subtracted from what it earned. */
  readonly isNet?: boolean;
  /** Oldest first. */
  readonly days: readonly { readonly day: string; readonly earned: bigint }[];
};

/** Everything that the status page shows. */
export type StatusView = {
  readonly provider: Address;
  readonly chainId: number;
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly checks: Readonly<Record<string, CheckResult>>;
  /** The agent's formatted gas balance, if the chain could be read. */
  readonly gas: string | undefined;
  readonly tokens: readonly TokenView[];
  readonly jobs: readonly RunningJob[];
  readonly refusals: readonly Refusal[];
};

const STYLE = html`<style>
:root { color-scheme: light dark; --line: #8884; --good: light-dark(#14733f, #5fd394); --bad: light-dark(#b3261e, #ff9a90) }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
h1, dd { margin: 0 } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem } p { margin: .25rem 0 }
small, dt { opacity: .75 } code { font-size: .85em } .good { color: var(--good) } .bad { color: var(--bad) }
dl { display: flex; flex-wrap: wrap; gap: .75rem } dd { font-size: 1.2rem; font-weight: 600 }
dl div { flex: 1 1 auto; border: 1px solid var(--line); border-radius: .5rem; padding: .75rem 1rem }
table { width: 100%; border-collapse: collapse } th { font-weight: 500; width: 1%; white-space: nowrap }
th, td { text-align: left; vertical-align: top; padding: .35rem 1.5rem .35rem 0; border-top: 1px solid var(--line) }
rect { fill: currentColor } text { fill: currentColor; font-size: 12px; text-anchor: middle } line { stroke: var(--line) }
</style>`;

const CHART = { width: 960, height: 170, baseline: 145, tallest: 120 };

/** Renders the status page, which has no scripts and loads nothing. */
export function renderStatusPage({ provider, chainId, now, checks, gas, tokens, jobs, refusals }: StatusView): string {
  const failed = Object.keys(checks).filter((name) => !checks[name]?.ok);
  const title = failed.length === 0 ? "Ready for jobs" : `Not ready: ${failed.join(", ")}`;

  return html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Quorate agent</title>
${STYLE}
<main>
<h1 class="${failed.length === 0 ? "good" : "bad"}">${title}</h1>
<p><small>Provider <code>${provider}</code> on chain ${chainId}, as of ${formatTime(now)}</small></p>
<h2>Funds</h2>
<dl>${tokens.flatMap(renderFunds)}${renderFigure("Agent's gas", gas)}</dl>
<h2>Earnings by day</h2>
${tokens.map(renderChart)}
<h2>Running jobs</h2>
${renderTable(jobs.map(renderJob), "None right now.")}
<h2>Recent refusals</h2>
<p><small>Since the agent started.</small></p>
${renderTable(refusals.map(renderRefusal), "None.")}
<h2>Health</h2>
<table>${Object.entries(checks).map(renderCheck)}</table>
</main>
</html>
`.markup;
}

function renderFunds({ format, funds, price }: TokenView): readonly Html[] {
  return [
    renderFigure("Available", funds && format(funds.free)),
    renderFigure("Locked in bonds", funds && format(funds.locked)),
    renderFigure("Base price", format(price)),
  ];
}

function renderFigure(name: string, value = "unknown"): Html {
  return html`<div><dt>${name}</dt><dd>${value}</dd></div>`;
}

function renderChart({ format, days, isNet }: TokenView): Html {
  const { width, height, baseline, tallest } = CHART;
  const total = days.reduce((sum, { earned }) => sum + earned, 0n);
  const best = Math.max(...days.map(({ earned }) => Math.abs(Number(earned))));
  const step = Math.floor(width / days.length);

  const bars = days.map(({ day, earned }, index) => {
    const middle = (index + 0.5) * step;
    const date = html`<text x="${middle}" y="${height - 6}">${day.slice(5)}</text>`;
    if (earned === 0n) return date;

    const size = Math.max(1, Math.round((Math.abs(Number(earned)) / best) * tallest));
    const rounded = Number(Number.parseFloat(format(earned)).toPrecision(4));
    return html`${date}<text x="${middle}" y="${baseline - size - 6}">${rounded}</text>
<rect x="${middle - 22}" y="${baseline - size}" width="44" height="${size}" class="${earned < 0n ? "bad" : "good"}"><title>${day}: ${format(earned)}</title></rect>`;
  });

  return html`<p><b>${format(total)}</b> in ${days.length} days (UTC), after lost bonds, ${isNet ? "net of gas at your coin rate" : "before gas"}</p>
<svg viewBox="0 0 ${width} ${height}"><line x2="${width}" y1="${baseline}" y2="${baseline}"/>${bars}</svg>`;
}

function renderTable(rows: readonly Html[], empty: string): Html {
  return rows.length === 0 ? html`<p>${empty}</p>` : html`<table>${rows}</table>`;
}

function renderJob({ jobId, phase }: RunningJob): Html {
  return html`<tr><th>${phase}</th><td><code>${jobId}</code></td></tr>`;
}

function renderRefusal({ jobId, at, reasons }: Refusal): Html {
  const lines = reasons.map(({ code, message }) => html`<div><code class="bad">${code}</code> ${message}</div>`);
  return html`<tr><th>${formatTime(at)}</th><td>${lines}<small><code>${jobId}</code></small></td></tr>`;
}

function renderCheck([name, { ok, detail = "", warnings = [] }]: [string, CheckResult]): Html {
  const verdict = ok ? html`<b class="good">OK</b>` : html`<b class="bad">Failed</b>`;
  const notes = warnings.map((warning) => html`<div class="bad">Warning: ${warning}</div>`);
  return html`<tr><th>${name}</th><td>${verdict} ${detail}${notes}</td></tr>`;
}

function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
