import { join } from "node:path";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";
import { installTool } from "../../integration/pack/install.ts";

/** Installs `forge`, in anvil's version. It's the binary itself, because npm's wrapper drops the exit code. */
export function getForge(): { readonly path: string; readonly env: Readonly<Record<string, string>> } {
  const { version } = readManifest(join(root, "node_modules/@foundry-rs/anvil"));
  const name = `@foundry-rs/forge-${process.platform}-${process.arch.replace("x64", "amd64")}`;

  const env = { FOUNDRY_SOLC: join(import.meta.dirname, "solc.mjs"), FOUNDRY_OFFLINE: "true" };
  return { path: join(installTool(name, version), "bin", "forge"), env };
}
