// The test wallet in use, and those that a backup brought.
import type { Hex } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { exclusively } from "./db.ts";
import { readSetting, writeSetting } from "./settings.ts";
import { listSettings, writeValues } from "./values.ts";

/** The setting with the key in use. */
export const BURNER_SETTING = "burner";

/** The setting that keeps a key while another is in use. */
export function keptBurnerSetting(key: Hex): string {
  return `${BURNER_SETTING}/${privateKeyToAddress(key).toLowerCase()}`;
}

/**
 * Returns the test wallet's key, and creates it on first use. It needs no backup before it gets money: it only works on
 * a local chain, whose faucet gives more.
 */
export async function burnerKey(): Promise<Hex> {
  const read = (): Promise<Hex | undefined> => readSetting<Hex>(BURNER_SETTING);
  const create = async (): Promise<Hex> => {
    const key = generatePrivateKey();
    await writeSetting(BURNER_SETTING, key);
    return key;
  };
  return (await read()) ?? (await exclusively(BURNER_SETTING, async () => (await read()) ?? (await create())));
}

/** The keys of the test wallets that aren't in use. */
export async function listOtherBurners(): Promise<readonly Hex[]> {
  const { [BURNER_SETTING]: current, ...kept } = await listSettings<Hex>(BURNER_SETTING);
  return Object.values(kept).filter((key) => key !== current);
}

/** Switches to another test wallet, and keeps the current one. */
export async function switchBurner(key: Hex): Promise<void> {
  const current = await burnerKey();
  await writeValues("settings", { [keptBurnerSetting(current)]: current, [BURNER_SETTING]: key });
}

/** Deletes the key in use. */
export async function deleteBurner(): Promise<void> {
  await writeValues("settings", { [keptBurnerSetting(await burnerKey())]: undefined, [BURNER_SETTING]: undefined });
}
