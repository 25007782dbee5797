#!/usr/bin/env node
// `npx hardhat` after `npm start`, which leaves out Hardhat's plugins, or a plain `npm install`, which leaves out the
// workspaces (see .npmrc). Setup installs the rest, and then runs Hardhat.
process.argv.splice(2, 0, "hardhat");
await import("../../setup.mjs");
