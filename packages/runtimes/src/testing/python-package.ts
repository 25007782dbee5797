import { type Package, utf8 } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { chooseRuntime, interpretedBy, loadRuntime } from "../index.ts";

const limits = { fuel: 20_000_000_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 20, wallTimeMs: 60_000 };

/** Wraps TOML in a PEP 723 header. */
export function toHeader(toml: string): string {
  return `# /// script\r\n${toml.replace(/^/gm, "# ")}\n# ///\n`;
}

/** A package whose program is the script `a.py`. */
export function packageScript(script: string): Package {
  const manifest = { version: 1, engine: newestEngine("wasi-p1"), program: "a.py", args: [], env: {}, limits } as const;
  return { manifest, files: new Map([["a.py", utf8(script)]]) };
}

/** The same with its interpreter. */
export async function loadScript(script: string, runtime?: string): Promise<Package> {
  const pkg = packageScript(script);
  return interpretedBy(await loadRuntime(chooseRuntime("a.py", pkg.files, runtime)?.name ?? ""), pkg);
}
