// How a backup's records, which anyone may have written, meet those that are here. No rule loses a key or a block.
import {
  BATCH_PREFIX,
  checkRunKey,
  EVIDENCE_PREFIX,
  parseSavedEvidence,
  parseState,
  RUN_PREFIX,
} from "@quorate/sdk/internal";
import { decodeQueryRecord, decodeSubjectState } from "@quorate/sdk/internal/queries";
import { decodeJobRecord } from "@quorate/sdk/internal/steps";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { type Hex, isAddress, isHash } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import * as z from "zod";
import type { NetworkConfig } from "../../src/config.ts";
import type { Section } from "./db.ts";
import { decodePayingKey, payingKeySetting } from "./paying-keys.ts";
import { payingSeedSetting } from "./paying-seeds.ts";
import { joinRecoveryKeys } from "./recovery-keys.ts";
import { countJobs, type TaskRun } from "./task-runs.ts";
import { keptBurnerSetting } from "./test-wallets.ts";
import { isCached } from "./value-records.ts";
import { decodeValue, encodeValue } from "./value-text.ts";

/** Without `merge` and `replace`, a record is only added where there is none. */
export type Rule<T = string, Result = T> = {
  /** It may also throw for an invalid record. */
  readonly isValid: (record: T, name: string) => unknown;
  /** Adds what only the file has. It runs under the lock with the record's name. */
  readonly merge?: ((here: T, file: T) => Result) | undefined;
  /** What to store if the user says that the file is newer. */
  readonly replace?: ((here: T, file: T) => Result) | undefined;
};

type SettingRule = Rule<never, unknown>;
type Providers = readonly { readonly provider: string }[];
type Policy = { readonly allow?: Providers; readonly deny?: Providers };

const address = z.string().refine((text) => isAddress(text));
const hash = z.string().refine(isHash);
const index = z.int().min(0);
const batchSchema = z.object({
  id: z.string(),
  label: z.string(),
  createdAt: index,
  owner: address,
  purse: z
    .string()
    .refine((key) => privateKeyToAddress(key as Hex))
    .optional(),
  count: index.max(10_000_000),
  perJob: z.int().min(1),
  wishes: z.object({ token: address }),
  jobs: z.record(z.string(), hash),
  requested: z.array(hash).optional(),
  ignored: z.array(hash).optional(),
  opened: z.array(index),
  costs: z.record(z.string(), z.bigint()),
});

/** Takes the file's record, unless its secrets differ from those here. */
function keepingKeys(getKeys: (text: string) => readonly unknown[]): (here: string, file: string) => string {
  return (here, file) => (getKeys(here).join() === getKeys(file).join() ? file : here);
}

/** How far a run has come. Going back would forget a second panel, and pay for it again. */
function countSteps(text: string): number {
  const attempts = parseState(text, JSON.parse(text).key)?.parts.flat() ?? [];
  return attempts.reduce((steps, { end }) => steps + (end === undefined ? 1 : 2), 0);
}

function joinBy<T>(getId: (item: T) => string): (here: readonly T[], file: readonly T[]) => T[] {
  return (here, file) => {
    const known = new Set(here.map(getId));
    return [...here, ...file.filter((item) => !known.has(getId(item)))];
  };
}

const joinProviders = joinBy<Providers[number]>(({ provider }) => provider.toLowerCase());
const joinById = joinBy<{ readonly id: string }>(({ id }) => id);

/** A policy that also blocks whomever another one blocks. */
function addBlocks(policy: Policy, other: Policy): Policy {
  const { allow = [], deny = [] } = policy;
  const blocks = joinProviders(deny, other.deny ?? []);
  if (blocks.length === deny.length) return policy;
  return { ...policy, allow: joinProviders(blocks, allow).slice(blocks.length), deny: blocks };
}

function takeFurtherBatches(here: readonly TaskRun[], file: readonly TaskRun[]): TaskRun[] {
  const measure = (run: TaskRun): number => countJobs(run).paid + Object.keys(run.costs).length;
  return here.map((run) => {
    const other = file.find(({ id, owner, purse }) => id === run.id && owner === run.owner && purse === run.purse);
    return other !== undefined && measure(other) > measure(run) ? other : run;
  });
}

const isJsonRecord = (text: string): boolean => JSON.parse(text) instanceof Object;
const matches = (schema: z.ZodType) => (value: unknown) => schema.parse(value) !== undefined;

/** The settings that hold keys, that two browsers both add to, or that every page reads. */
const settingRules: readonly (readonly [RegExp, SettingRule])[] = [
  // The plan also keeps the file's key beside the one in use.
  [/^burner$/, { isValid: (key: Hex) => privateKeyToAddress(key), merge: (here) => here }],
  [/^burner\//, { isValid: (key: Hex, name) => keptBurnerSetting(key) === name }],
  [/^purse\//, { isValid: (text: string, name) => payingKeySetting(decodePayingKey(text)?.address ?? "?") === name }],
  [/^paying-seed\//, { isValid: (seed: Hex, name) => isHash(seed) && payingSeedSetting(seed) === name }],
  [
    /^recovery-key\//,
    {
      isValid: matches(z.object({ version: z.literal(1), key: z.string(), others: z.array(z.string()).optional() })),
      merge: joinRecoveryKeys,
    },
  ],
  [
    /^trust\//,
    {
      isValid: parseTrustPolicy,
      merge: addBlocks,
      replace: (here: Policy, file: Policy) => addBlocks(file, here),
    },
  ],
  [/^tasks\/[^/]+$/, { isValid: matches(z.array(batchSchema)), merge: joinById, replace: takeFurtherBatches }],
  [
    /^purchases\//,
    {
      isValid: matches(z.array(z.object({ kind: z.enum(["job", "batch"]), id: z.string() }))),
      merge: joinById,
    },
  ],
  [/^subject\//, { isValid: matches(z.array(z.object({ provider: address, url: z.string() }))), merge: joinProviders }],
  [
    /^networks$/,
    {
      isValid: matches(z.array(z.object({ name: z.string(), chainId: index, market: address }))),
      merge: joinBy(({ chainId, market }: NetworkConfig) => `${chainId}-${market}`.toLowerCase()),
    },
  ],
  [
    /^removed\//,
    {
      isValid: matches(z.record(z.string(), z.number())),
      merge: (here: object, file: object) => ({ ...file, ...here }),
    },
  ],
  [/^chosen\//, { isValid: matches(z.array(z.object({ provider: address }))) }],
  [/^(network|theme)$/, { isValid: matches(z.string()) }],
];

function findSettingRule(name: string): Rule {
  const [, rule] = settingRules.find(([pattern]) => pattern.test(name)) ?? [];
  const onTexts = (join: SettingRule["merge"]): Rule["merge"] =>
    join && ((here, file) => encodeValue(join(decodeValue(here) as never, decodeValue(file) as never)));

  return {
    isValid(text) {
      const value = decodeValue(text) as never;
      return name.length <= 1_000 && !isCached(name) && (rule === undefined || rule.isValid(value, name));
    },
    merge: onTexts(rule?.merge),
    replace: onTexts(rule?.replace),
  };
}

function findRunRule(name: string): Rule {
  if (name.startsWith(EVIDENCE_PREFIX)) return { isValid: parseSavedEvidence };
  if (!name.startsWith(RUN_PREFIX) && !name.startsWith(BATCH_PREFIX)) return { isValid: isJsonRecord };
  return { isValid: parseState, replace: (here, file) => (countSteps(file) > countSteps(here) ? file : here) };
}

const sectionRules: Readonly<Record<Exclude<Section, "settings" | "runs">, Rule>> = {
  jobs: {
    isValid: (text, name) => decodeJobRecord(text).jobId.toLowerCase() === name,
    replace: keepingKeys((text) => {
      const { packageKey, encryptionPrivateKey } = decodeJobRecord(text);
      return [packageKey, encryptionPrivateKey];
    }),
  },
  queries: {
    isValid: (text, name) => decodeQueryRecord(text).queryId.toLowerCase() === name,
    replace: keepingKeys((text) => {
      const { k, nonce, subjectNonce } = decodeQueryRecord(text);
      return [k, nonce, subjectNonce];
    }),
  },
  subjects: {
    isValid: (text, name) => decodeSubjectState(text).stateId.toLowerCase() === name,
    replace: (_, file) => file,
  },
  sending: { isValid: isJsonRecord },
  drafts: { isValid: (text, name) => /^[a-z][a-z0-9/]{0,150}$/.test(name) && typeof decodeValue(text) === "object" },
};

/** The rule for a record. */
export function findRule(section: Section, name: string): Rule {
  if (section === "settings") return findSettingRule(name);
  return section === "runs" ? findRunRule(name) : sectionRules[section];
}

/** Whether a record is what its name says. */
export function isValidRecord(section: Section, name: string, text: unknown): text is string {
  try {
    if (section === "runs" || section === "sending") checkRunKey(name);
    return typeof text === "string" && Boolean(findRule(section, name).isValid(text, name));
  } catch {
    return false;
  }
}
