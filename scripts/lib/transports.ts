// A transport of its own wouldn't know which endpoints hang, and would multiply the retries.

/** The RPC client itself, and the local market, which only talks to the chain that it started. */
const EXEMPT = /^packages\/(chain\/src\/(rpc|sources)|devnet|testkit)\//;
const TRANSPORTS = /\b(http|fallback|webSocket|getHttpRpcClient)\b|\* as/;
const IMPORT = /^import (?!type )([^;]*?) from "(?:viem|wagmi|@wagmi\/core|@quorate\/chain)(?:\/utils|\/internal)?";/gm;

/** Findings where product code could build an RPC transport from a URL. */
export function checkTransports(path: string, code: string): readonly string[] {
  if (EXEMPT.test(path)) return [];

  return [...code.matchAll(IMPORT)]
    .flatMap(([, names = ""]) => TRANSPORTS.exec(names)?.[0] ?? [])
    .map((name) => `${path}: imports ${name}: use rpcTransport or rpcEndpoints of @quorate/chain`);
}
