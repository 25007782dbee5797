// How a later call recognizes a run. An engine's version never counts, so that an update doesn't pay for a run again.
// Neither does the note about the data, so that confirming a table's mapping doesn't.

import { type Engine, encodePackage, isSpacedFileName, type Package, utf8, withDataNote } from "@quorate/core/internal";
import { sha256 } from "viem";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { encodeFiles } from "../../common/encode-files.ts";
import type { BatchParameters } from "../batch/types.ts";
import type { JobClient } from "../client.ts";
import { completeJobOptions } from "../steps/request/build-request.ts";
import type { JobOptions, ResolvedJobOptions } from "../steps/request/job-options.ts";
import { ID_PREFIX, RUN_PREFIX } from "../storage/run-index.ts";
import type { RunParameters } from "../types.ts";
import type { RunState } from "./state.ts";

/** Every batch's key starts with it. */
export const BATCH_PREFIX = "batch-";

/** An `id` that names a saved run by its key. Errors give it out for unhashed runs. */
const SAVED_ID = /^saved:(job-(?:id-)?[0-9a-f]{32}(?:-[0-9a-f]{1,16})?|batch-[0-9a-f]{32})$/;

/** These stand for every version, because saved fingerprints include them. Never change them. */
const HASHED_VERSIONS: Readonly<Record<Engine["name"], string>> = { "wasi-p1": "1.3.0", quickjs: "0.32.0+8" };
/** The same for a package with spaces in a file name, which those versions can't encode. */
const HASHED_WITH_SPACES: typeof HASHED_VERSIONS = { "wasi-p1": "1.5.0", quickjs: "0.32.0+10" };

/** Stands for every no-result fee in a run's key. Never change it. */
const HASHED_CALLOUT_BPS = 1_000;

/** Saved fingerprints hash these by position. Never change the list: a new term gets a rule in `changed-terms.ts`. */
const HASHED_TERMS = [
  "token",
  "priceCeiling",
  "bond",
  "carrierFee",
  "seats",
  "quorum",
  "spares",
  "shadows",
  "calloutBps",
  "standbyBps",
  "commitWindow",
  "revealWindow",
  "flags",
  "callback",
  "callbackGas",
] as const;

/** What identifies the run of a job. */
export type JobIdentity = {
  /** The hash of the package and all terms, followed by the other form that saved runs have. An `id` has to match one. */
  readonly fingerprints: readonly [string, ...string[]];
  /** Without an `id`, the run's key starts with one of these. New runs use the first. */
  readonly keyPrefixes: readonly [string, ...string[]];
};

/** Leaves out the budget and the way of voting: a call that differs only in those must not pay again. */
export function identifyJob(
  client: JobClient,
  noted: Package,
  terms: ResolvedJobOptions,
  { label, public: isPublic }: Pick<RunParameters, "label" | "public">,
): JobIdentity {
  const hash = (options: JobOptions, packageHash: string): string => {
    const values = completeJobOptions({ ...options, setVotes: false });
    const request = HASHED_TERMS.map((name) => String(values[name]).toLowerCase());
    return hashForAccount(client, [request, label, isPublic === true, packageHash]);
  };
  const toPrefix = (fingerprint: string): string => `${RUN_PREFIX}${fingerprint}-`;

  const pkg = withDataNote(noted, undefined);
  const { name, version } = pkg.manifest.engine;
  const hashed = [...pkg.files.keys()].some(isSpacedFileName) ? HASHED_WITH_SPACES : HASHED_VERSIONS;
  const packageHash = sha256(encodePackage(withEngine(pkg, { name, version: hashed[name] })));
  const fingerprints: [string, ...string[]] = [hash(terms, packageHash)];
  if (version !== hashed[name]) fingerprints.push(hash(terms, sha256(encodePackage(pkg))));

  // The no-result fee follows gas too. Some saved runs have it in their keys.
  const unpriced = hash({ ...withoutPrice(terms), calloutBps: HASHED_CALLOUT_BPS }, packageHash);
  const withFee = terms.calloutBps === HASHED_CALLOUT_BPS ? [] : [hash(withoutPrice(terms), packageHash)];

  return {
    fingerprints,
    keyPrefixes: [toPrefix(unpriced), ...[...withFee, ...fingerprints].map(toPrefix)],
  };
}

/** Whether a saved run has this identity. */
export function hasIdentity(run: Pick<RunState, "key" | "fingerprint" | "moved">, identity: JobIdentity): boolean {
  const { fingerprints, keyPrefixes } = identity;
  if (run.moved?.alias === toAlias(keyPrefixes[0])) return true;
  return fingerprints.includes(run.fingerprint) || keyPrefixes.some((prefix) => run.key.startsWith(prefix));
}

/** A batch's terms aren't part of its identity, because its remaining jobs may need a higher price. */
export function identifyBatch(
  client: JobClient,
  parameters: Pick<BatchParameters, "id" | "fingerprint" | "package" | "tasks">,
): { readonly key: string; readonly fingerprint: string } {
  const { id, fingerprint = hashTasks(parameters) } = parameters;
  return { key: getBatchKey(client, id === undefined ? { fingerprint } : { id }), fingerprint };
}

export function getBatchKey({ client }: JobClient, name: { id: string } | { fingerprint: string }): string {
  const saved = "id" in name ? parseSavedId(name.id, BATCH_PREFIX) : undefined;
  return saved ?? BATCH_PREFIX + hashJson([client.chainId, client.market.toLowerCase(), name]).slice(0, 32);
}

/** What the index lists a run under, if a call would look for it at another key or prefix than its own. */
export function toAlias(key: string): string {
  return hashJson(key).slice(0, 32);
}

/** Where the run with an idempotency key is stored. */
export function getRunKey(client: JobClient, id: string): string {
  return parseSavedId(id, RUN_PREFIX) ?? ID_PREFIX + hashForAccount(client, id);
}

/** The `id` with which a caller says that their call is the one that began a saved run. */
export function toSavedId(key: string): string {
  return `saved:${key}`;
}

export function isSavedId(id: string | undefined): boolean {
  return id !== undefined && SAVED_ID.test(id);
}

function parseSavedId(id: string, prefix: string): string | undefined {
  const key = SAVED_ID.exec(id)?.[1];
  return key?.startsWith(prefix) ? key : undefined;
}

/** A short hash of a value, for this account on this market. */
export function hashForAccount({ client, contract }: JobClient, value: unknown): string {
  const { address } = contract ?? requireAccount(client);
  const scope = [client.chainId, client.market.toLowerCase(), address.toLowerCase()];
  return sha256(utf8(JSON.stringify([scope, value]))).slice(2, 34);
}

function withEngine(pkg: Package, engine: Engine): Package {
  return { ...pkg, manifest: { ...pkg.manifest, engine } };
}

/** A price that follows the providers' can change between two calls, and with it the amounts that default to it. */
function withoutPrice(terms: ResolvedJobOptions): ResolvedJobOptions {
  return { ...terms, priceCeiling: 0n, bond: 0n, carrierFee: 0n };
}

/** The hash of each file, by name. */
export function hashFiles(files: BatchParameters["package"]["files"] = {}): Record<string, string> {
  return Object.fromEntries([...encodeFiles(files)].map(([name, bytes]) => [name, sha256(bytes)]));
}

function hashTasks({ package: pkg, tasks }: Pick<BatchParameters, "package" | "tasks">): string {
  const { manifest, files } = withDataNote(pkg, undefined);
  return hashJson([
    { ...manifest, engine: manifest.engine.name },
    hashFiles(files),
    tasks.map((task) => ({ ...task, files: hashFiles(task.files) })),
  ]);
}

/** The order of an object's members doesn't count. */
export function hashJson(value: unknown): string {
  const json = JSON.stringify(value, (_, item: unknown) => {
    if (typeof item === "bigint") return String(item);
    if (typeof item !== "object" || item === null || Array.isArray(item)) return item;
    return Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return sha256(utf8(json)).slice(2);
}
