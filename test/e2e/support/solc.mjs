#!/usr/bin/env node
// npm's Solidity compiler with the native one's command line, so that Foundry downloads nothing.
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";

const solc = createRequire(import.meta.url)("solc");

if (process.argv.includes("--version")) console.log(`Version: ${solc.version()}`);
else console.log(solc.compile(await text(process.stdin)));
