// How close each quota is to refusing new work, for a relay's operator and its clients.
import { getSourceShare } from "@quorate/service/internal";
import { REQUESTS_TOPIC } from "@quorate/wire/internal";
import { SCOPES as BLOCKS, getSourceKey } from "./admission/blocks.ts";
import {
  EXPECTED_SENDER_HEADROOM,
  getBlockCapacity,
  getCapacityName,
  getCeiling,
  getMessageCapacity,
  getSettingName,
  type Quotas,
} from "./admission/capacity.ts";
import { SCOPES as MESSAGES } from "./admission/messages.ts";
import type { Database } from "./store/database.ts";
import { Ledger, selectUsage, type Unit } from "./store/quotas.ts";

/** Whose quotas to read. Those of a sender or source that isn't given are left out. */
export type Writer = {
  readonly isTrusted: boolean;
  /** In lowercase. */
  readonly sender?: string | undefined;
  readonly source?: string | undefined;
};

/** The part of each quota that is used, by its setting's name. From 1, new requests, offers or packages are refused. */
export type QuotaUsage = Readonly<Record<string, number>>;

/** A quota is used up once a small message or block no longer fits. */
const SMALL: Readonly<Record<Unit, number>> = { items: 1, bytes: 4_096 };
const SMALL_BLOCK_BYTES = 16_384;

const REQUESTS = `${REQUESTS_TOPIC}/request`;

/** Reads the counters that `admit` checks for new work, in `admission.ts` and `blocks.ts`. */
export async function readUsage(db: Database, quotas: Quotas, writer: Writer): Promise<QuotaUsage> {
  const { limits } = quotas;
  const { isTrusted, sender, source } = writer;
  const scope = isTrusted ? "trusted" : "others";
  const keys = {
    ofSender: `${MESSAGES[scope]}/sender/${sender}`,
    requestsOfSender: `${REQUESTS}/sender/${sender}`,
    strangers: `${MESSAGES.others}/strangers`,
    messagesOfSource: `${MESSAGES.others}/source/${source}`,
    blocksOfSource: getSourceKey(source ?? ""),
  };
  const [messages, blocks] = [Object.values(MESSAGES), Object.values(BLOCKS)];
  const [rows] = await db.read(selectUsage(db, [...messages, ...blocks, REQUESTS, ...Object.values(keys)]));
  const ledger = new Ledger(rows);

  const usage: Record<string, number> = {};
  const note = (name: string, used: number, limit: number, smallest = 1): void => {
    const share = used === 0 ? 0 : Math.min(1, used / Math.max(1, Math.floor(limit) - smallest + 1));
    usage[name] = Math.max(usage[name] ?? 0, share);
  };
  const noteSource = (used: number, taken: number, total: number, smallest: number): void => {
    const mostOfSource = (total * limits.sourceShare) / 100;
    note("limits.sourceShare", used, getSourceShare({ most: total, mostOfSource }, taken, used), smallest);
  };

  const own = isTrusted ? quotas.trustedLimits : limits;
  for (const [unit, total, perSender] of [
    ["items", "messages", "messagesPerSender"],
    ["bytes", "messageBytes", "bytesPerSender"],
  ] as const) {
    const ceiling = getCeiling(getMessageCapacity(quotas)[unit], "new-work");
    note(getCapacityName(quotas, total), ledger.sum(messages)[unit], ceiling, SMALL[unit]);

    // A provider has a profile, and so counts as expected.
    const [taken, expected] = [ledger.get(MESSAGES[scope])[unit], own[total] * EXPECTED_SENDER_HEADROOM];
    note(getSettingName(quotas, total, isTrusted), taken, getCeiling(expected, "new-work"), SMALL[unit]);

    const [ofSender, mostOfSender] = [ledger.get(keys.ofSender)[unit], getCeiling(own[perSender], "new-work")];
    if (sender !== undefined) note(getSettingName(quotas, perSender, isTrusted), ofSender, mostOfSender, SMALL[unit]);
    if (isTrusted) continue;

    const mostOfStrangers = (limits[total] * limits.strangerShare) / 100;
    if (sender === undefined) note(`limits.${total}`, ledger.get(keys.strangers)[unit], mostOfStrangers, SMALL[unit]);
    if (source !== undefined) noteSource(ledger.get(keys.messagesOfSource)[unit], taken, expected, SMALL[unit]);
  }

  note("limits.requests", ledger.get(REQUESTS).items, limits.requests * EXPECTED_SENDER_HEADROOM);
  if (sender !== undefined) {
    const name = getSettingName(quotas, "requestsPerSender", isTrusted);
    note(name, ledger.get(keys.requestsOfSender).items, own.requestsPerSender);
  }

  const blockCeiling = getCeiling(getBlockCapacity(quotas), "new-work");
  note(getCapacityName(quotas, "blockBytes"), ledger.sum(blocks).bytes, blockCeiling, SMALL_BLOCK_BYTES);

  const [taken, ofSource] = [ledger.get(BLOCKS[scope]).bytes, ledger.get(keys.blocksOfSource).bytes];
  const scopeCeiling = getCeiling(own.blockBytes, "new-work");
  note(getSettingName(quotas, "blockBytes", isTrusted), taken, scopeCeiling, SMALL_BLOCK_BYTES);
  if (!isTrusted && source !== undefined) noteSource(ofSource, taken, limits.blockBytes, SMALL_BLOCK_BYTES);

  const [held, room] = [ledger.sum([...messages, ...blocks]).bytes, quotas.getDiskRoom("new-work")];
  return { ...usage, disk: room <= 0 ? 1 : held / (held + room) };
}
