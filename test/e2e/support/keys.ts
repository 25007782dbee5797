import { join } from "node:path";
import { createKeystore } from "@quorate/service/internal";
import type { Address, Hex } from "viem";
import { readConfig, rememberKey } from "../../../packages/cli/src/state/config.ts";

/** Like `quorate account new`, with a weak key derivation. That saves a second on every command that signs. */
export async function createWeakKey(
  home: string,
  name: string,
  key: { readonly passphrase: string; readonly privateKey?: Hex },
): Promise<Address> {
  const { address } = await createKeystore(join(home, "keys"), { ...key, name: `${name}.json`, scrypt: { N: 1_024 } });
  rememberKey({ home, config: readConfig(home) }, name);
  return address;
}
