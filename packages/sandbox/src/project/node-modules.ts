/** Node 24's, so that a project's hash doesn't depend on the Node that packs it. */
export const NODE_MODULES: readonly string[] = (
  "assert assert/strict async_hooks buffer child_process cluster console constants crypto dgram diagnostics_channel " +
  "dns dns/promises domain events fs fs/promises http http2 https inspector inspector/promises module net os path " +
  "path/posix path/win32 perf_hooks process punycode querystring readline readline/promises repl stream " +
  "stream/consumers stream/promises stream/web string_decoder sys timers timers/promises tls trace_events tty url " +
  "util util/types v8 vm wasi worker_threads zlib"
).split(" ");

/** Whether a specifier names one of Node's own modules, whether or not the sandbox has it. */
export function isNodeModule(specifier: string): boolean {
  return specifier.startsWith("node:") || NODE_MODULES.includes(specifier);
}
