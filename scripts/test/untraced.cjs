// node:test traces every promise back to its test, which takes a tenth of the time of tests that talk to a chain. Only a `describe` that
// awaits needs that. Without it, a stray error still fails the run, but may not name its test.
const hooks = require("node:async_hooks");
const { readFileSync } = require("node:fs");

const { createHook } = hooks;
const files = process.argv.filter((word) => /\.test\.\w+$/.test(word));
if (files.length > 0 && !files.some((file) => /\bdescribe\(.*\basync\b/.test(readFileSync(file, "utf8"))))
  hooks.createHook = (callbacks) => createHook({ ...callbacks, trackPromises: false });
