import { existsSync } from "node:fs";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { brotliDecompressSync, gzipSync } from "node:zlib";
import { FatalError } from "@quorate/core";
import type { SiteConfig } from "../config.ts";
import { requireBuilt, siteFolder } from "./start-web.ts";

/**
 * Writes the app and its configuration to a new folder, for a static host that sets no headers.
 *
 * @throws FatalError `WEB_NOT_BUILT`, `FILE_EXISTS`
 */
export async function exportSite(target: string, config: SiteConfig): Promise<void> {
  requireBuilt(siteFolder);
  if (existsSync(target) && (await readdir(target)).length > 0)
    throw new FatalError("FILE_EXISTS", `${target} isn't empty. Name a new folder.`);

  await cp(siteFolder, target, { recursive: true });
  await convertInterpreters(join(target, "assets"));
  await writeFile(join(target, "config.json"), `${JSON.stringify(config, null, 2)}\n`);
}

/** A page can decompress gzip by itself, but Brotli needs a header. Some hosts treat the endings .br and .gz specially. */
async function convertInterpreters(assets: string): Promise<void> {
  const names = await readdir(assets);
  const interpreters = names.filter((name) => name.endsWith(".br"));
  const rename = (name: string): string => name.replace(/\.br$/, ".bin");

  for (const name of interpreters) {
    const content = brotliDecompressSync(await readFile(join(assets, name)));
    await writeFile(join(assets, rename(name)), gzipSync(content));
    await rm(join(assets, name));
  }

  for (const script of names.filter((name) => name.endsWith(".js"))) {
    const before = await readFile(join(assets, script), "utf8");
    const after = interpreters.reduce((text, name) => text.replaceAll(name, rename(name)), before);
    if (after !== before) await writeFile(join(assets, script), after);
  }
}
