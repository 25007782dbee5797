// The last release's web app beside today's, at one origin, so that both have the same storage.
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkOutRelease } from "../../../../bench/chaos/upgrade/release.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { JobMarket } from "./local-market.ts";
import { startSite } from "./own-site.ts";

/** The addresses of both apps, to which a fragment can be added. */
export type ReleasedSite = { readonly released: string; readonly current: string };

/** Builds the release from the git history, once, and serves both. */
export async function startReleasedSite(market: JobMarket): Promise<ReleasedSite & AsyncDisposable> {
  const release = await checkOutRelease();
  execFileSync(process.execPath, ["scripts/web.ts"], { cwd: release });

  await using stack = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), "quorate-site-"));
  stack.defer(() => rm(folder, { recursive: true, force: true }));
  for (const checkout of [release, root]) cpSync(join(checkout, "packages/web/site"), folder, { recursive: true });
  cpSync(join(release, "packages/web/site/index.html"), join(folder, "released.html"));

  const { url } = stack.use(await startSite(market, {}, folder));
  const resources = stack.move();
  return { released: `${url}released.html`, current: url, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}
