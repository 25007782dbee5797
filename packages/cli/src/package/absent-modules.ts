// These texts end up in bundles, so changing them changes rules hashes.

/** What a program should use in place of Node's built-in modules. */
const ALTERNATIVES: readonly (readonly [names: RegExp, why: string])[] = [
  [/^(http|https|http2|net|dgram|dns|tls)\b/, " There is no network. Bring the data along as files."],
  [/^(child_process|cluster|worker_threads)\b/, " There are no other processes and no threads."],
];

/** Members that programs only test, which can't throw. They have their values in Node's main thread. */
const FLAGS: Readonly<Record<string, string>> = {
  cluster: "isMaster: true, isPrimary: true, isWorker: false, worker: undefined",
  worker_threads: "isMainThread: true, parentPort: null, threadId: 0, workerData: null",
};

/**
 * The CommonJS source of a stand-in for a module of Node that the sandbox lacks. Its members can be imported, extended
 * and wrapped. Calling one, or reading from it, throws an error that names it.
 *
 * @param name - Without `node:`.
 */
export function createAbsentModule(name: string): string {
  const why = ALTERNATIVES.find(([names]) => names.test(name))?.[1] ?? "";
  // esbuild copies a module's own members and keeps its prototype, so the prototype has to answer for the rest.
  return `
    const createMember = (member) => {
      const fail = () => {
        throw new Error(${JSON.stringify(`Providers don't have Node's module ${name}, so `)} + member + ${JSON.stringify(` can't be used.${why}`)});
      };
      const isProbe = (key) => typeof key === "symbol" && key !== Symbol.toPrimitive && key !== Symbol.iterator;
      const isTable = /^([A-Z_]+|builtinModules|codes|constants)$/.test(member);
      return new Proxy(function () { fail(); }, {
        get: (target, key) => (!isTable && (key in target || isProbe(key)) ? target[key] : fail()),
        has: (target, key) => (isTable ? fail() : key in target),
        ownKeys: (target) => (isTable ? fail() : Reflect.ownKeys(target)),
      });
    };
    const members = new Proxy({}, {
      get: (made, key) => (typeof key === "symbol" || key === "then" ? undefined : (made[key] ??= createMember(key))),
    });
    module.exports = { __proto__: members, __esModule: true, ${FLAGS[name] ?? ""} };
    module.exports.default = module.exports;`;
}
