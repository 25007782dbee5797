import { isNodeModule, NODE_MODULES } from "@quorate/sandbox/internal/project";

/** Old npm packages import these. Node 26 lacks the `_stream_` ones. */
const PRIVATE_MODULES: readonly string[] = (
  "_http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _stream_duplex " +
  "_stream_passthrough _stream_readable _stream_transform _stream_wrap _stream_writable _tls_common _tls_wrap"
).split(" ");

/** The names without `node:` that a bundle takes for Node's. The running Node's list would make hashes depend on it. */
export const BUILTINS: readonly string[] = [...PRIVATE_MODULES, ...NODE_MODULES];

/** Whether a bundle takes a specifier for one of Node's modules. */
export function isBuiltin(specifier: string): boolean {
  return isNodeModule(specifier) || PRIVATE_MODULES.includes(specifier);
}
