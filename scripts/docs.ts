// Behind `npm run docs`: builds the documentation site, or regenerates the references.
import { relative } from "node:path";
import { readOptions, reportFindings } from "./lib/check.ts";

const USAGE = `usage: npm run docs -- [--serve | --write]

Builds the documentation site into dist/docs, and fails if a link is dead.

  --serve   then serve it on this machine
  --write   regenerate docs/reference from the source instead`;

const { serve, write } = readOptions(USAGE, { serve: { type: "boolean" }, write: { type: "boolean" } });
if (write) {
  const [{ checkErrors }, { checkReferences }] = [
    await import("./check-errors.ts"),
    await import("./docs/references.ts"),
  ];
  reportFindings([...checkErrors(true), ...(await checkReferences(true))]);
} else {
  const { buildSite, siteFolder } = await import("./docs/site.ts");
  await buildSite();
  console.log(`The site is in ${relative(process.cwd(), siteFolder)}.`);
  if (serve) {
    const { preview } = await import("vite");
    const options = { build: { outDir: siteFolder }, preview: { host: "127.0.0.1" } };
    (await preview({ configFile: false, appType: "mpa", ...options })).printUrls();
  }
}
