import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@quorate/testkit";
import { build } from "esbuild";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { WebMarket } from "./local-market.ts";

/** The running site of `examples/lender`. */
export type Lender = AsyncDisposable & { readonly url: string; killAndRestart(): Promise<void> };

/** Runs the example as it is, on this checkout's sources. The acceptance test runs it on the installed package. */
export async function startLender(market: WebMarket): Promise<Lender> {
  // Below the repository, so that it finds its packages.
  const folder = mkdtempSync(join(root, ".cache", "lender-"));
  cpSync(join(root, "examples/lender"), folder, { recursive: true });
  await linkPackage(join(folder, "node_modules/quorate"));

  const port = await freePorts(1);
  const env = { PATH: process.env.PATH, PORT: `${port}`, QUORATE_HOME: join(market.folder, "requester") };
  const start = async (): Promise<() => Promise<unknown>> => {
    const child = spawn(process.execPath, ["src/main.ts"], { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
    const closed = once(child, "close");
    await Promise.race([once(child.stdout, "data"), closed]);
    return () => {
      child.kill("SIGKILL");
      return closed;
    };
  };

  let kill = await start();
  return {
    url: `http://localhost:${port}`,
    async killAndRestart() {
      await kill();
      kill = await start();
    },
    async [Symbol.asyncDispose]() {
      await kill();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function linkPackage(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const exports = { "./sdk/*": "./*.js", "./postgres": "./postgres.js", "./packages/receipt-check/*": "./*" };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "quorate", type: "module", exports }));
  for (const entry of ["node", "testing"])
    writeFileSync(join(folder, `${entry}.js`), `export * from "@quorate/sdk/${entry}";`);
  writeFileSync(join(folder, "postgres.js"), 'export * from "@quorate/postgres";');

  const entryPoints = [join(root, "packages/receipt-check/src/script.ts")];
  await build({ entryPoints, bundle: true, outfile: join(folder, "quorate-receipt.js") });
}
