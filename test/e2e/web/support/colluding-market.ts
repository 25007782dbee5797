import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { fileURLToPath } from "node:url";
import type { MarketRig } from "@quorate/devnet";
import { bundledDevnet } from "../../../../scripts/lib/programs.ts";
import { freePorts } from "../../support/free-ports.ts";
import { connectToMarket, type WebMarket } from "./local-market.ts";

/** Starts a local market where Dune Data and Ember Grid agree on one wrong result. It puts whoever they outvote on probation. */
export async function startColludingMarket(): Promise<WebMarket & AsyncDisposable> {
  const scratch = mkdtempSync(join(tmpdir(), "quorate-web-"));
  const folder = join(scratch, "market");
  const rig: MarketRig = {
    agentPreload: fileURLToPath(new URL("./collude.ts", import.meta.url)),
    settingsOf: async (_slug, settings) => settings,
  };
  const ready = Promise.withResolvers<void>();
  const out = new PassThrough().on("data", (text) => /web app\s+http:/.test(String(text)) && ready.resolve());
  const options = { folder, port: await freePorts(6), blockTimeMs: 1_000, once: false, withStories: false, rig, out };
  const controller = new AbortController();
  const running = (await bundledDevnet()).runDevnet(options, controller.signal);
  const stop = async (): Promise<void> => {
    controller.abort();
    await running.finally(() => rmSync(scratch, { recursive: true, force: true }));
  };
  await Promise.race([ready.promise, running.then(stop, stop)]);
  return { ...connectToMarket(folder), [Symbol.asyncDispose]: stop };
}
