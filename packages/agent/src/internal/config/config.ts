import { CHAINS_PACE_MS } from "@quorate/chain/internal";
import { postgresSetting } from "@quorate/cluster/internal";
import { type Address, addressSetting, type NodeLimits, nodeLimitsSetting, urlSetting } from "@quorate/core/internal";
import { type Profile, profileSchema } from "@quorate/wire/internal";
import * as z from "zod";
import { type Policy, policySchema } from "./policy.ts";

/** Where an agent lives and whom it talks to. Plain JSON; what it decides is in the {@link Policy}. */
export type AgentConfig = {
  /** EIP-155 chain ID. */
  readonly chainId: number;
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
  /** Address of the `JobOrders` contract. Needed to keep orders, and to tell their consumers apart. */
  readonly jobOrders?: Address | undefined;
  /** The `JobOrders` that it replaced, whose orders are served too. */
  readonly previousJobOrders?: Address | undefined;
  /** First block to read, usually the market's deployment. Only used on the first start. */
  readonly fromBlock: number;
  /** The provider's account, which holds its bonds and standing. */
  readonly provider: Address;
  /** JSON-RPC endpoints, preferred first. At least as many as `policy.finality.endpoints`. */
  readonly rpcUrls: readonly string[];
  /** Base URLs of relays. Use several, since any of them may drop messages. */
  readonly relays: readonly string[];
  /** Accounts that the market's founders admitted. Newcomers earn a track record in their jobs. */
  readonly members?: readonly Address[] | undefined;
  /** Folder for the journal, votes and pending transactions. Each agent needs its own. */
  readonly dataDir: string;
  /** The agent's key, or the provider's own. Not needed if the program passes an account. */
  readonly keystore?:
    | {
        /** Path of a keystore v3 file. */
        readonly file: string;
        /** Passphrase that decrypts it. */
        readonly passphrase: string;
      }
    | undefined;
  /** The policy, or the path of its file. */
  readonly policy: Policy | string;
  /** Where to serve health, readiness and metrics over HTTP. Off if omitted. */
  readonly health?:
    | {
        /** Address to listen on. */
        readonly host: string;
        /** Port to listen on. 0 picks a free one. */
        readonly port: number;
      }
    | undefined;
  /** How programs are isolated from this machine. */
  readonly isolation: "process" | "bubblewrap";
  /** PostgreSQL URL of the workers' queue. If omitted, the agent runs programs itself. */
  readonly workers?: string | undefined;
  /** Limits of each RPC endpoint. Detected if omitted. */
  readonly rpcLimits?: NodeLimits | undefined;
  /** Time between polls of the chain while there is work. With the default, it follows the chain's block time. */
  readonly pollIntervalMs: number;
  /**
   * What relays show about the provider: a signed profile. If the agent has the provider's key, or the provider is a
   * contract account, a `name` and `url` are enough.
   */
  readonly profile?: Profile | { readonly name: string; readonly url?: string | undefined } | undefined;
};

/** Schema of the agent's configuration. Unknown members are refused. */
export const agentConfigSchema: z.ZodType<AgentConfig> = z.strictObject({
  chainId: z.int().positive(),
  market: addressSetting,
  jobOrders: addressSetting.optional(),
  previousJobOrders: addressSetting.optional(),
  fromBlock: z.int().min(0).default(0),
  provider: addressSetting,
  rpcUrls: z.array(urlSetting).min(1).max(10),
  relays: z.array(urlSetting).min(1).max(16),
  members: z.array(addressSetting).optional(),
  dataDir: z.string().min(1),
  keystore: z.strictObject({ file: z.string().min(1), passphrase: z.string() }).optional(),
  policy: z.union([z.string().min(1), policySchema]),
  health: z.strictObject({ host: z.string().default("127.0.0.1"), port: z.int().min(0).max(65_535) }).optional(),
  isolation: z.enum(["process", "bubblewrap"]).default("process"),
  workers: postgresSetting.optional(),
  rpcLimits: nodeLimitsSetting.optional(),
  pollIntervalMs: z.int().min(50).max(600_000).default(CHAINS_PACE_MS),
  profile: z
    .union([profileSchema, z.strictObject({ name: z.string().min(1).max(80), url: urlSetting.optional() })])
    .optional(),
});
