import type { Address, Clock, Logger, MarketDomain, Semaphore } from "@quorate/core";
import type { Outbox } from "@quorate/service";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { SandboxPort, WorkersPort } from "./answer.ts";
import type { ChainReader } from "./chain-reader.ts";
import type { JournalEntry } from "./journal-entry.ts";
import type { Policy } from "./policy.ts";
import type { Message } from "./reduce.ts";
import type { SharedBlocks } from "./shared-blocks.ts";
import type { AgentState } from "./state.ts";
import type { AgentStore } from "./store.ts";
import type { VoteGuard } from "./vote-guard.ts";

/** `drop` is optional for compatibility. Without it, redundant calls are still sent. */
export type AgentOutbox = Omit<Outbox, "drop"> & Partial<Pick<Outbox, "drop">>;

/** Dependencies for running effects. */
export type PerformPorts = {
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Policy;
  readonly signer: EnvelopeSigner;
  readonly secret: Uint8Array;
  readonly store: AgentStore;
  readonly guard: VoteGuard;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly outbox: AgentOutbox;
  readonly sandbox: SandboxPort;
  readonly workers?: WorkersPort | undefined;
  /** Without it, shared blocks are fetched from relays each time. */
  readonly sharedBlocks?: SharedBlocks | undefined;
  readonly places: Semaphore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly state: () => AgentState;
  readonly dispatch: (message: Message) => void;
  /** Persists an entry in one transaction with `also`, and applies it. */
  readonly record: (entry: Unstamped, also?: () => void) => void;
};

/** An entry without its timestamp. */
export type Unstamped = {
  [K in JournalEntry["kind"]]: Omit<Extract<JournalEntry, { kind: K }>, "at">;
}[JournalEntry["kind"]];
