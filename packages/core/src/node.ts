// What needs Node's modules. The main entry runs in browsers too.
export { type AtomicWriteOptions, replaceFileSync, syncDirectory, writeFileAtomic } from "./atomic-files.ts";
export * from "./find-files.ts";
export * from "./written-json.ts";
