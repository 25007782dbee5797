import type { Connection, ConnectOptions } from "#connect";

/**
 * Connects a wallet to a market, on Node.js. Unless you pass a passphrase, the wallet signs one message twice, for the
 * key that encrypts the store.
 *
 * @throws FatalError `INVALID_OPTIONS`, `USAGE_FILE`, `CONFIG_UNKNOWN_NETWORK`, `WALLET_MISSING`, `WRONG_CHAIN`,
 *   `CONTRACT_MISSING`, `CONNECT_UNAVAILABLE` in a browser; RetryableError `NODE_UNREACHABLE`
 */
export async function connect(options: ConnectOptions): Promise<Connection> {
  // Programs that never connect don't load file stores and table readers.
  const platform = await import("#connect");
  return platform.connect(options);
}
