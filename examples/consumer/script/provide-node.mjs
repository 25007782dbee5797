// Hardhat needs Node 22.13. On an older one, this installs a Node that npm scripts then find first.
import { execFileSync } from "node:child_process";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

if (major < 22 || (major === 22 && minor < 13)) {
  const platform = `${process.platform.replace("win32", "win")}-${process.arch}`;
  const node = platform === "darwin-arm64" ? `node-bin-${platform}@24` : `node-${platform}@24`;
  console.log(`Installing ${node} in this project, for Hardhat.`);

  // npm skips Hardhat's engine on an old Node, and has no option for the version that will run it.
  const preload = 'data:text/javascript,Object.defineProperty(process, "version", { value: "v24.0.0" })';
  const install = [String(process.env.npm_execpath), "install", "--no-save", "--ignore-scripts", "--no-audit", node];
  // npm 11.19 copies this from .npmrc to the environment, and then refuses it there.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  execFileSync(process.execPath, ["--import", preload, ...install], { env, stdio: "inherit" });
}
