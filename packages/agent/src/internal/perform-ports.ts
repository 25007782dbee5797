import type { Address, Clock, Logger, MarketDomain } from "@quorate/core";
import type { Outbox } from "@quorate/service";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { SandboxPort, WorkersPort } from "./answer.ts";
import type { ChainReader } from "./chain-reader.ts";
import type { JournalEntry } from "./journal-entry.ts";
import type { Policy } from "./policy.ts";
import type { Message } from "./reduce.ts";
import type { Semaphore } from "./semaphore.ts";
import type { SharedBlocks } from "./shared-blocks.ts";
import type { AgentState } from "./state.ts";
import type { AgentStore } from "./store.ts";
import type { VoteGuard } from "./vote-guard.ts";

/** Without `drop`, as in the first release, a call that is of no use any more is sent all the same. */
export type AgentOutbox = Omit<Outbox, "drop"> & Partial<Pick<Outbox, "drop">>;

/** What performing effects needs. */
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
  /** Asks the relays each time when absent. */
  readonly sharedBlocks?: SharedBlocks | undefined;
  readonly places: Semaphore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly state: () => AgentState;
  readonly dispatch: (message: Message) => void;
  /** Makes an entry durable, together with `also`, and reduces it. */
  readonly record: (entry: Unstamped, also?: () => void) => void;
};

/** An entry before it gets the chain's time. */
export type Unstamped = {
  [K in JournalEntry["kind"]]: Omit<Extract<JournalEntry, { kind: K }>, "at">;
}[JournalEntry["kind"]];
