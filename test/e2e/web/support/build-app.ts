import { ensureBuilt } from "../../../../scripts/web.ts";

/** Playwright's global setup. */
export default async function buildApp(): Promise<void> {
  await ensureBuilt(console.error);
}
