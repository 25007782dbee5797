import { type Address, type Hex, hex, type Logger, type MarketDomain, type Mutex } from "@quorate/core/internal";
import { domainError, type QuestionMessage } from "@quorate/wire/internal";
import { keccak256 } from "viem";
import type { ChainReader } from "../chain/chain-reader.ts";
import type { Liabilities } from "../chain/liabilities.ts";
import type { DomainConfig } from "../config.ts";
import type { Dataset, Identity } from "../context.ts";
import type { Careers } from "../storage/careers.ts";
import type { ConsentLog } from "../storage/consent-log.ts";
import type { History } from "../storage/history.ts";
import type { HostedKeys } from "../storage/hosted-keys.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import type { Records } from "../storage/records.ts";
import type { Subjects } from "../storage/subjects.ts";
import type { Uses } from "../storage/uses.ts";

/** The settings that quoting depends on. */
export type QuotePolicy = Pick<
  DomainConfig,
  "offers" | "quoteLifeS" | "keyLifeS" | "askers" | "limits" | "thresholdsPerAsker" | "maxRecordAgeS"
>;

/** Signs keys and quotes. */
export type QuoteSigner = {
  readonly address: Address;
  // biome-ignore lint/suspicious/noExplicitAny: viem's accounts take a generic typed data definition, which only `any` accepts for both
  signTypedData(typedData: any): Promise<Hex>;
};

/** What quoting depends on. */
export type QuoteServicePorts = {
  readonly identity: Identity;
  readonly policy: QuotePolicy;
  readonly signer: QuoteSigner;
  readonly datasets: readonly Dataset[];
  readonly subjects: Subjects;
  readonly hostedKeys: HostedKeys;
  readonly history: History;
  readonly consents: ConsentLog;
  readonly records: Records;
  readonly careers: Careers;
  readonly publications: Publications;
  readonly questions: Questions;
  readonly uses: Uses;
  readonly liabilities: Liabilities;
  readonly reader: Pick<ChainReader, "codeHash" | "nullifier" | "isSigned">;
  /** The minimum seconds from a question to its answer. */
  readonly leastWindowS: () => number;
  /** How long a dataset's superseded root can still be queried, in seconds. */
  readonly getGraceS: (datasetId: number) => number;
  /** The later of local time and chain time, in Unix seconds. */
  readonly now: () => number;
  readonly logger: Logger;
  /** Called after each persisted step, for tests. */
  readonly onStep?: ((step: "key-stored" | "question-stored") => void) | undefined;
};

/** The dependencies and state that a quote service's modules share. */
export type QuoteContext = QuoteServicePorts & {
  readonly domain: MarketDomain;
  /** Held while a quote reserves a budget index and a bond. */
  readonly mutex: Mutex;
  readonly codeHashes: Map<Address, Hex>;
};

/** @throws `UNKNOWN_DATASET` */
export function getDataset(ports: QuoteContext, dataset: Hex): Dataset {
  const { datasets } = ports;
  const found = datasets.find((candidate) => candidate.dataset === dataset);
  if (found === undefined) throw domainError("UNKNOWN_DATASET", "The provider has no such dataset.");
  return found;
}

/** The hash of an encrypted question, which its asker signs. */
export function hashSealed({ sealed }: QuestionMessage): Hex {
  return keccak256(hex(Buffer.from(sealed, "base64")));
}
