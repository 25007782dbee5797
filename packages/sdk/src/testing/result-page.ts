import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import type { Browser, Page } from "playwright-core";
import type { CheckCertificateOptions } from "../verify/check-certificate.ts";

/** As in the shipped script. The `external` option would also leave out the package's subpaths. */
const withoutSandbox: Plugin = {
  name: "without-sandbox",
  setup: ({ onResolve }) => onResolve({ filter: /^@quorate\/sandbox$/ }, () => ({ external: true })),
};

let script: Promise<string> | undefined;

async function bundleScript(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(import.meta.resolve("../verify/element/script.ts"))],
    bundle: true,
    write: false,
    platform: "browser",
    format: "iife",
    plugins: [withoutSandbox],
  });
  return outputFiles[0]?.text ?? "";
}

/** Opens a third-party page that shows a certificate with `<quorate-result>`. */
export async function openResultPage(
  browser: Browser,
  certificate: string,
  options: Pick<CheckCertificateOptions, "accepts" | "rpc" | "knownProviders">,
): Promise<Page> {
  script ??= bundleScript();
  const page = await browser.newPage({ permissions: ["local-network-access"] });
  await page.route("http://localhost/**", (route) =>
    route.fulfill({
      body: route.request().url().endsWith(".json") ? certificate : "<!doctype html><title>News</title>",
    }),
  );
  await page.goto("http://localhost/");
  // As on many pages, the element comes before its script.
  await page.evaluate((given) => {
    const element = Object.assign(document.createElement("quorate-result"), { options: given });
    element.setAttribute("src", "certificate.json");
    document.body.append(element);
  }, options);
  await page.addScriptTag({ content: await script });
  return page;
}
