// Runs packages as the web app tries them: by the same call, in a worker, in a browser.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { FailureCause, nameOf, type Package } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { build } from "esbuild";
import { summarizeResult } from "../../../../packages/sandbox/src/testing/run-batch.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { StartDriver } from "./engines/driver.ts";
import { openTab } from "./engines/tab.ts";

type Encoded = { readonly manifest: Package["manifest"]; readonly files: readonly (readonly [string, string])[] };

/** The web app's worker ends with its one task, and most of a run would be the start of the next. */
const WORKER = `import { previewPackage } from "@quorate/sdk/internal/steps";
self.onmessage = ({ data }) => previewPackage(data).then(
  (result) => self.postMessage({ result }),
  (error) => self.postMessage({ error: String(error) }),
);`;

/** Runs packages in sequence in a worker of a fresh browser, and returns `summarizeResult` for each. */
export async function runInPage(engine: StartDriver, packages: readonly Package[]): Promise<readonly string[]> {
  const { outputFiles } = await build({
    stdin: { contents: WORKER, resolveDir: join(root, "packages/web/app/workers") },
    bundle: true,
    format: "esm",
    write: false,
    logLevel: "silent",
  });

  // An interpreter is too large for a driver's message, so the page fetches it.
  const shared = new Map(
    packages.flatMap(({ manifest, files }) =>
      Object.entries(manifest.shared ?? {}).map(([name, { cid }]) => [`/${cid}`, files.get(name)]),
    ),
  );
  const server = createServer(({ url = "" }, response) => {
    if (shared.has(url)) return void response.end(shared.get(url));

    response.setHeader("content-type", url === "/run.js" ? "text/javascript" : "text/html");
    response.end(url === "/run.js" ? outputFiles[0]?.text : "<!doctype html><title>Trials</title>");
  }).listen(0, "127.0.0.1");

  try {
    await using tab = await openTab(engine);
    await tab.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    const answers: string[] = [];
    for (const { manifest, files } of packages) {
      const own = [...files].filter(([name]) => manifest.shared?.[name] === undefined);
      const encoded = own.map(([name, bytes]) => [name, Buffer.from(bytes).toString("base64")] as const);
      const { output, ...result } = await tab.call(tryPackage, { manifest, files: encoded });
      if (result.kind === "ok") answers.push(summarizeResult({ ...result, output: Buffer.from(output, "base64") }));
      else
        answers.push(
          summarizeResult(result.kind === "failed" ? { ...result, cause: nameOf(FailureCause, result.cause) } : result),
        );
    }
    return answers;
  } finally {
    server.close();
  }
}

/** Runs in the page; the output comes back in base64. */
async function tryPackage({ manifest, files }: Encoded): Promise<RunResult & { readonly output: string }> {
  const page = globalThis as { worker?: Worker };
  page.worker ??= new Worker("/run.js", { type: "module" });
  const { worker } = page;
  const bytes = (text: string): Uint8Array => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));

  const contents = new Map(files.map(([name, text]) => [name, bytes(text)]));
  for (const [name, { cid }] of Object.entries(manifest.shared ?? {}))
    contents.set(name, new Uint8Array(await (await fetch(`/${cid}`)).arrayBuffer()));

  const result = await new Promise<RunResult>((resolve, reject) => {
    worker.onmessage = ({ data }) => (data.error === undefined ? resolve(data.result) : reject(new Error(data.error)));
    worker.onerror = ({ message }) => reject(new Error(message));
    worker.postMessage({ manifest, files: contents });
  });
  let letters = "";
  for (const byte of result.kind === "ok" ? result.output : []) letters += String.fromCharCode(byte);
  return { ...result, output: btoa(letters) } as RunResult & { readonly output: string };
}
