// A stopped relay's own quota checks, with the settings that it runs with.
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { cidOf, isQuorateError, RAW_CODEC } from "@quorate/core/internal";
import { parseRelayConfig } from "@quorate/relay/internal";
import { parseEnvelope } from "@quorate/wire/internal";
import { bytesToHex, type Hex } from "viem";
import { readRelaySettings } from "../../../packages/cli/src/server/relay-settings.ts";
import { openBlocks } from "../../../packages/relay/src/blocks.ts";
import { readDiskRoom } from "../../../packages/relay/src/collector.ts";
import { openMessages } from "../../../packages/relay/src/messages.ts";
import { createSqliteDatabase } from "../../../packages/relay/src/store/sqlite.ts";
import { createTrust } from "../../../packages/relay/src/trust.ts";
import type { BlockRow, MessageRow } from "./footprint.ts";
import type { LaunchedMarket } from "./market.ts";

/** Each function stores an entry like the row, and resolves with the code of the quota that refused it, if any. */
export type Admission = {
  postMessage(row: MessageRow): Promise<string | undefined>;
  putBlock(row: BlockRow): Promise<string | undefined>;
};

const QUOTA_CODES = ["RELAY_FULL", "TOPIC_FULL", "SENDER_QUOTA_EXCEEDED", "SOURCE_QUOTA_EXCEEDED"];

/** @param writeBlock Stores a block's bytes. */
export function openAdmission(
  file: DatabaseSync,
  { relayHome, domain, members }: LaunchedMarket,
  writeBlock: (cid: string, bytes: Uint8Array) => void,
): Admission {
  const settings = readRelaySettings(relayHome, undefined);
  const config = parseRelayConfig({ ...settings, markets: [domain], dataDir: join(relayHome, "relay") });
  const strangerShare = config.trustedSenders.length > 0 ? config.limits.strangerShare : 100;
  const getDiskRoom = (): number => readDiskRoom(join(config.dataDir, "reserve"));
  const quotas = { limits: { ...config.limits, strangerShare }, trustedLimits: config.trustedLimits, getDiskRoom };

  const db = createSqliteDatabase(file);
  const trust = createTrust(
    db,
    config.trustedSenders,
    () => members,
    () => 0,
  );
  // Nothing expires during the fill, however long it takes.
  const messages = openMessages(db, { quotas, trust, getEpoch: () => "", onStored: () => {}, nowS: () => 0 });

  const bytes = { put: async (cid: string, bytes: Uint8Array) => writeBlock(cid, bytes) };
  const exclusively = <T>(_: string, task: () => Promise<T>): Promise<T> => task();
  const blocks = openBlocks({ db, bytes, exclusively } as Parameters<typeof openBlocks>[0], quotas);

  return {
    postMessage({ json, topic, expiry, source }) {
      const envelope = { ...parseEnvelope(JSON.parse(json)), topic: topic as Hex, expiry };
      return messages.post({ envelope, source, digest: bytesToHex(randomBytes(32)) }).then(() => undefined, toCode);
    },
    putBlock({ size, source, expiry, is_trusted }) {
      const content = randomBytes(size);
      const cid = cidOf(RAW_CODEC, content).toString();
      // Results are refused later than packages, so this is the stricter check.
      const uploader = { source, isTrusted: is_trusted === 1, isResult: false };
      return blocks.put(cid, content, uploader, expiry - quotas.limits.blockLifetimeS).then(() => undefined, toCode);
    },
  };
}

function toCode(error: unknown): string {
  if (isQuorateError(error) && QUOTA_CODES.includes(error.code)) return error.code;
  throw error;
}
