// The relay's tables, the same on SQLite and PostgreSQL. Addresses are in lowercase, and times are Unix seconds.
import type { Hex } from "@quorate/core/internal";
import type { ColumnType, Generated } from "kysely";

/** SQLite returns booleans as numbers. */
type Flag = ColumnType<boolean | 0 | 1, boolean, boolean>;
/** False unless it's given. */
type OptionalFlag = ColumnType<boolean | 0 | 1, boolean | undefined, boolean>;

/** Links have their own quotas: one for those with a paid result, and one for the rest. */
export type LinkPool = "links" | "paid-links";

/** The typed schema. `migrations.ts` creates it. */
export type Tables = {
  /**
   * `epoch` identifies this data in cursors, `origin` is the PostgreSQL server and table that it's valid for, and
   * `secret` is the key for pseudonyms of IP addresses.
   */
  meta: { name: string; value: string };
  messages: {
    /** Within a topic, messages become visible in this order. */
    seq: Generated<number>;
    digest: Hex;
    topic: Hex;
    kind: string;
    sender: string;
    /** Pseudonym of the IP address that it came from. */
    source: string;
    /** Whether it could use the room reserved for expected senders. */
    is_expected: Flag;
    /** Whether it counts toward the quotas of trusted senders. */
    is_trusted: OptionalFlag;
    expiry: number;
    bytes: number;
    json: string;
    lane: Generated<number>;
  };
  /** Who requested a job. A row outlives its request while the job has messages. */
  requesters: { job: string; account: string; expiry: number };
  profiles: {
    provider: string;
    digest: string;
    created_at: number;
    expiry: number;
    source: string;
    is_trusted: Flag;
    json: string;
  };
  /** The accounts that speak for a provider: its own and its agents'. */
  profile_accounts: { account: string; provider: string };
  /** A provider's latest heartbeat and terms. They're deleted with their sender's row in `profile_accounts`. */
  statements: {
    provider: string;
    kind: "presence" | "terms";
    sender: string;
    created_at: number;
    expiry: number;
    json: string;
  };
  /** Records of blocks, whose bytes are stored elsewhere. `expiry` is 0 until the bytes are durable. */
  blocks: {
    cid: string;
    size: number;
    source: string;
    is_trusted: OptionalFlag;
    /** The quota that a link's block counts toward. Null for a job's block. */
    pool: LinkPool | null;
    /** SHA-256 of the announcement that the block is or belongs to. */
    link: Hex | null;
    expiry: number;
    lane: Generated<number>;
  };
  /** Quota counters, maintained by triggers. A counter is the sum of its lanes: see `quotas.ts`. */
  usage: { key: string; lane: number; items: number; bytes: number };
};
