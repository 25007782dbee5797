import { syncBuiltinESMExports } from "node:module";
import type { TestContext } from "node:test";

/** Makes `process.platform` name another system until the test ends. */
export function mockPlatform(t: TestContext, platform: NodeJS.Platform): void {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  t.after(() => Object.defineProperty(process, "platform", { value: real }));
}

/** Makes `process.versions.node` name another version until the test ends. */
export function mockNodeVersion(t: TestContext, version: string): void {
  const real = process.versions.node;
  Object.defineProperty(process.versions, "node", { value: version });
  t.after(() => Object.defineProperty(process.versions, "node", { value: real }));
}

/** Replaces a function of one of Node's modules until the test ends, also for code that imported it by name. */
export function replaceBuiltin<Module extends object>(
  t: TestContext,
  module: Module,
  name: keyof Module,
  replacement: (...parameters: never[]) => unknown,
): void {
  const real = module[name];
  module[name] = replacement as Module[keyof Module];
  syncBuiltinESMExports();
  t.after(() => {
    module[name] = real;
    syncBuiltinESMExports();
  });
}

/** An error as a failed system call throws it. */
export function systemError(code: string): NodeJS.ErrnoException {
  return Object.assign(new Error(code), { code });
}

/** Sets an environment variable until the test ends. */
export function replaceEnv(t: TestContext, name: string, value: string): void {
  const real = process.env[name];
  process.env[name] = value;
  t.after(() => {
    if (real === undefined) delete process.env[name];
    else process.env[name] = real;
  });
}
