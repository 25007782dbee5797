// Finds endpoints that answer with old state, and gives failing ones a chance to be useful again.

import { ServerHealth } from "@quorate/core/internal";
import { withTimeout } from "../sleep.ts";
import { type Endpoint, isFailing } from "./endpoint.ts";

type HeadRecord = {
  /** The last block number that it reported. */
  head?: number;
  isBehind: boolean;
  checkedAt: number;
  /** The check that its results wait for, because nothing recent is known about it. */
  firstCheck?: Promise<void>;
};

/** How often an endpoint is asked for its head, while calls are being made. */
const CHECK_EVERY_MS = { healthy: 5_000, failing: 30_000 } as const;
/** After this long, a check says nothing about the present. */
const OUTDATED_MS = 15_000;
/** One endpoint could claim any head, so it takes this many to confirm one. */
const WITNESSES = 2;

/** Shared by a process's transports, like the health records. */
const records = new WeakMap<ServerHealth, HeadRecord>();

function getRecord({ health }: Endpoint): HeadRecord {
  const record = records.get(health) ?? { isBehind: false, checkedAt: Number.NEGATIVE_INFINITY };
  records.set(health, record);
  return record;
}

/** Whether an endpoint lacked a block that two others had already reported. */
export function isBehind(endpoint: Endpoint): boolean {
  return getRecord(endpoint).isBehind;
}

/** Waits until it's known whether an endpoint is behind, if that is being checked for the first time in a while. */
export async function awaitFirstCheck(endpoint: Endpoint): Promise<void> {
  await getRecord(endpoint).firstCheck;
}

/** Starts the checks that are due. Nothing runs between calls. */
export function checkHeads(endpoints: readonly Endpoint[], signal: AbortSignal): void {
  if (endpoints.length < 2) return;

  const now = performance.now();
  const canCompare = endpoints.length > WITNESSES;
  const due = endpoints.filter((endpoint) => {
    const everyMs = CHECK_EVERY_MS[isFailing(endpoint) ? "failing" : "healthy"];
    return now - getRecord(endpoint).checkedAt >= everyMs;
  });

  const isAsked = (endpoint: Endpoint): boolean => canCompare || isFailing(endpoint) || isBehind(endpoint);
  const heads = new Map(due.filter(isAsked).map((endpoint) => [endpoint, readHead(endpoint, signal)]));
  const getHead = async (endpoint: Endpoint): Promise<number | undefined> =>
    (isFailing(endpoint) ? undefined : await heads.get(endpoint)) ?? getRecord(endpoint).head;

  for (const endpoint of due) {
    const record = getRecord(endpoint);
    const others = endpoints.filter((other) => other !== endpoint).map(getHead);
    const check = checkHead(endpoint, heads.get(endpoint), others, signal);

    const isOutdated = now - record.checkedAt > OUTDATED_MS;
    if (isOutdated && canCompare)
      record.firstCheck = withTimeout(ServerHealth.LATE_MS, signal, () => check).catch(() => {});
    record.checkedAt = now;
  }
}

async function checkHead(
  endpoint: Endpoint,
  reading: Promise<number | undefined> | undefined,
  others: readonly Promise<number | undefined>[],
  signal: AbortSignal,
): Promise<void> {
  const head = await reading;
  if (head === undefined) return;

  // The others may only have answered later, so it gets to answer after them.
  const confirmed = await findConfirmedHead(others, head);
  getRecord(endpoint).isBehind = confirmed !== undefined && ((await readHead(endpoint, signal)) ?? head) < confirmed;
}

/** Resolves with a block above `head` that enough endpoints have, or with undefined as soon as too few are left. */
function findConfirmedHead(others: readonly Promise<number | undefined>[], head: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    const higher: number[] = [];
    let open = others.length;

    for (const other of others) {
      void other.then((number = head) => {
        open -= 1;
        if (number > head) higher.push(number);

        if (higher.length === WITNESSES) resolve(Math.min(...higher));
        if (higher.length + open < WITNESSES) resolve(undefined);
      });
    }
  });
}

/** Undefined if the endpoint fails, which its health records. It gives up early, so that a finished script can exit. */
async function readHead(endpoint: Endpoint, signal: AbortSignal): Promise<number | undefined> {
  try {
    const ask = (inner: AbortSignal): Promise<unknown> => endpoint.send({ method: "eth_blockNumber" }, inner);
    const head = Number(await withTimeout(CHECK_EVERY_MS.healthy, signal, ask));
    getRecord(endpoint).head = head;
    return head;
  } catch {
    return undefined;
  }
}
