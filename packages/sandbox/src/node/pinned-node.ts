/** The Node version that runs programs. `@quorate/agent` installs it, so that requesters don't have to download it. */
export const PINNED_NODE_VERSION = "24.21.0";

/** The npm package with Node's binary for this platform. */
export function getNodePackageName(): string {
  const platform = `${process.platform}-${process.arch}`;
  return platform === "darwin-arm64" ? `node-bin-${platform}` : `node-${platform}`;
}
