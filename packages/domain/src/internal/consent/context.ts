import type { Clock, Logger } from "@quorate/core/internal";
import type { ChainReader } from "../chain/chain-reader.ts";
import type { DomainConfig } from "../config.ts";
import type { Dataset, Identity } from "../context.ts";
import type { Careers } from "../storage/careers.ts";
import type { ConsentLog } from "../storage/consent-log.ts";
import type { History } from "../storage/history.ts";
import type { HostedKeys } from "../storage/hosted-keys.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import type { Records } from "../storage/records.ts";
import type { Replies } from "../storage/replies.ts";
import type { State } from "../storage/state.ts";
import type { Subjects } from "../storage/subjects.ts";
import type { Uses } from "../storage/uses.ts";
import type { Mailbox } from "./mailbox.ts";

/** What the consent page's modules share. */
export type ConsentContext = {
  readonly config: Pick<
    DomainConfig,
    | "name"
    | "askers"
    | "privacyUrl"
    | "contact"
    | "identifier"
    | "login"
    | "limits"
    | "thresholdsPerAsker"
    | "maxRecordAgeS"
    | "keyLifeS"
  >;
  readonly identity: Identity;
  readonly state: State;
  readonly datasets: readonly Dataset[];
  readonly subjects: Subjects;
  readonly hostedKeys: HostedKeys;
  readonly history: History;
  readonly consents: ConsentLog;
  readonly records: Records;
  readonly careers: Careers;
  readonly publications: Publications;
  readonly questions: Questions;
  readonly replies: Replies;
  readonly uses: Uses;
  readonly mailbox: Mailbox;
  readonly reader: Pick<ChainReader, "isSigned">;
  /** Says that a person is waiting for the next Merkle root. */
  readonly requestRoot: () => void;
  /** The time that quotes use, in Unix seconds. */
  readonly now: () => number;
  /** Links, codes and sessions expire in local time. */
  readonly clock: Clock;
  readonly logger: Logger;
};
