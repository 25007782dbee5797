#!/usr/bin/env node
// `npx hardhat` after a plain `npm install`, which leaves out the workspaces (see .npmrc), and so Hardhat and the Node
// that it needs. Setup installs both, and then runs Hardhat.
process.argv.splice(2, 0, "hardhat");
await import("../../setup.mjs");
