import type { Address, Clock, Hex, Logger, MarketDomain, Semaphore } from "@quorate/core/internal";
import type { Outbox } from "@quorate/service/internal";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { Policy } from "../config/policy.ts";
import type { JournalEntry } from "../journal/journal-entry.ts";
import type { Message } from "../journal/reduce.ts";
import type { AgentState } from "../journal/state.ts";
import type { AgentStore } from "../journal/store.ts";
import type { ChainReader } from "../runtime/chain-reader.ts";
import type { AnswerProgress, SandboxPort, WorkersPort } from "./answer.ts";
import type { SharedBlocks } from "./shared-blocks.ts";
import type { VoteGuard } from "./vote-guard.ts";

/** Dependencies for running effects. */
export type PerformPorts = {
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Policy;
  readonly members?: readonly Address[] | undefined;
  readonly signer: EnvelopeSigner;
  readonly secret: Uint8Array;
  readonly store: AgentStore;
  readonly guard: VoteGuard;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly outbox: Outbox;
  readonly sandbox: SandboxPort;
  readonly workers?: WorkersPort | undefined;
  /** Without it, shared blocks are fetched from relays each time. */
  readonly sharedBlocks?: SharedBlocks | undefined;
  readonly places: Semaphore;
  /** Where to note what each answer is doing. */
  readonly phases?: Map<Hex, AnswerProgress>;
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
