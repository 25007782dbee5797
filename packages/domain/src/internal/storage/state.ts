import type { StateDatabase } from "@quorate/service/internal";
import type { Vault } from "./vault.ts";

/** An open state: database and vault. */
export type State = {
  readonly db: StateDatabase;
  readonly vault: Vault;
  close(): void;
};
