// Blobs in an S3-compatible bucket.
import { FatalError, getBackoffMs, isQuorateError, pause, RetryableError } from "@quorate/core/internal";
import { docsPath as guide } from "@quorate/postgres/internal/driver";
import { AwsV4Signer } from "aws4fetch";
import type { Blobs } from "./blob-store.ts";
import type { BucketOptions } from "./link.ts";

type Credentials = { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string };
/** `status` is 0 if there was no answer. `why` is S3's error code, or the network's message. */
type Reply = { readonly status: number; readonly why: string; readonly body?: Buffer; readonly retryAfterMs?: number };

const docsPath = `${guide}#s3-buckets`;
const TIMEOUT_MS = 20_000;
/** A bucket that asks to slow down gets this long. The delays double, and are random so that callers spread out. */
const BACKOFF = { firstMs: 100, longestMs: 5_000, totalMs: 30_000 } as const;
/** For other failures that may pass. */
const MAX_ATTEMPTS = 3;
/** What S3 says to credentials that have been replaced. */
const STALE_CREDENTIALS = /^(ExpiredToken|InvalidToken|TokenRefreshRequired|InvalidAccessKeyId)$/;
const RIGHTS = { PUT: "s3:PutObject", GET: "s3:GetObject and s3:ListBucket", DELETE: "s3:DeleteObject" } as const;

type Method = keyof typeof RIGHTS;

/**
 * Tries everything that a relay does with a bucket, and leaves nothing behind if it passes.
 *
 * @throws `BUCKET_REFUSED`, `BUCKET_UNREACHABLE`
 */
export async function checkBucket(bucket: BucketOptions, signal?: AbortSignal): Promise<void> {
  const blobs = createBucketBlobs(bucket, crypto.randomUUID(), signal);
  await blobs.put("trial", Uint8Array.of(1));
  const read = blobs.get("trial");
  await read.finally(() => blobs.remove("trial"));
  if ((await read)?.join() !== "1") throw refused(bucket, "doesn't return what was stored. Check its URL.");
  // Without the right to list, S3 answers 403 for a missing key, which a relay can't tell from an outage.
  const left = await blobs.get("trial").catch((error: unknown) => {
    if (!isQuorateError(error, "BUCKET_REFUSED")) throw error;
    throw refused(bucket, "doesn't say whether a key is missing. Allow s3:ListBucket on the bucket itself.");
  });
  if (left !== undefined) throw refused(bucket, "still returns what was deleted. Check for a cache in front of it.");
}

/** @param signal Ends the calls that are under way. */
export function createBucketBlobs(bucket: BucketOptions, folder: string, signal?: AbortSignal): Blobs {
  const credentials = createCredentials(bucket);
  const cache = new Map<string, ArrayBuffer>();

  async function send(method: Method, name: string, bytes?: Uint8Array): Promise<Reply> {
    const url = `${bucket.url.replace(/\/+$/, "")}/${folder}/${name}`;
    const { accessKeyId, secretAccessKey, sessionToken = "" } = await credentials.get();
    const keys = { accessKeyId, secretAccessKey, sessionToken };
    const { headers } = await new AwsV4Signer({
      ...keys,
      url,
      method,
      service: "s3",
      region: bucket.region,
      cache,
    }).sign();
    try {
      const response = await fetch(url, {
        method,
        headers,
        body: (bytes ?? null) as Uint8Array<ArrayBuffer> | null,
        redirect: "manual",
        signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS), ...(signal ? [signal] : [])]),
      });
      const [{ status, ok }, body] = [response, Buffer.from(await response.arrayBuffer())];
      const why = (ok ? undefined : /<Code>(\w+)</.exec(body.toString())?.[1]) ?? `HTTP ${status}`;
      return { status, why, body, retryAfterMs: Number(response.headers.get("retry-after")) * 1_000 || 0 };
    } catch (error) {
      signal?.throwIfAborted();
      const { name: kind, message, cause } = error as Error;
      if (kind === "TimeoutError") throw unreachable(bucket, "it doesn't answer");
      return { status: 0, why: (cause as Error | undefined)?.message || message };
    }
  }

  async function ask(method: Method, name: string, bytes?: Uint8Array): Promise<Uint8Array | undefined> {
    const deadline = performance.now() + BACKOFF.totalMs;
    for (let attempt = 1, isRenewed = false; ; attempt += 1) {
      const { status, why, body, retryAfterMs = 0 } = await send(method, name, bytes);
      if (status >= 200 && status < 300) return body;
      if (why === "NoSuchKey" && method !== "PUT") return undefined;
      if (STALE_CREDENTIALS.test(why) && !isRenewed) {
        credentials.forget();
        isRenewed = true;
        continue;
      }
      const isBusy = why === "SlowDown" || status === 429;
      if (!isBusy && status !== 0 && status < 500 && why !== "RequestTimeout")
        throw explainRefusal(bucket, method, why);
      const ceilingMs = getBackoffMs(attempt, BACKOFF.firstMs, BACKOFF.longestMs);
      const delayMs = Math.max(retryAfterMs, (ceilingMs * (1 + Math.random())) / 2);
      if (performance.now() + delayMs > deadline || (!isBusy && attempt >= MAX_ATTEMPTS))
        throw unreachable(bucket, why, isBusy ? "It gets too many requests. Try again later." : undefined);
      await pause(delayMs, signal);
    }
  }

  return {
    get: (name) => ask("GET", name),
    put: async (name, bytes) => void (await ask("PUT", name, bytes)),
    remove: async (name) => void (await ask("DELETE", name)),
  };
}

/** The provider chain keeps credentials until shortly before they expire. `forget` is for those that give no date. */
function createCredentials(bucket: BucketOptions): { get(): Promise<Credentials>; forget(): void } {
  const { accessKeyId, secretAccessKey, region } = bucket;
  let chain: Promise<() => Promise<Credentials>> | undefined;
  return {
    async get() {
      if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey };
      chain ??= import("@aws-sdk/credential-provider-node").then(({ defaultProvider }) =>
        defaultProvider({ ignoreCache: true, parentClientConfig: { region } }),
      );
      try {
        return await (await chain)();
      } catch (error) {
        throw refused(
          bucket,
          `needs credentials, and there are none (${(error as Error).message}). Set AWS_ACCESS_KEY_ID and ` +
            "AWS_SECRET_ACCESS_KEY, sign in to an AWS profile, or give this machine a role.",
        );
      }
    },
    forget() {
      chain = undefined;
    },
  };
}

function explainRefusal(bucket: BucketOptions, method: Method, why: string): FatalError {
  let advice = "Check that it exists, its region, and the credentials.";
  if (why === "AccessDenied") advice = `Allow ${RIGHTS[method]}.`;
  else if (/Token/.test(why)) advice = "Renew the temporary credentials.";
  return refused(bucket, `refused: ${why}. ${advice}`);
}

function refused({ url }: BucketOptions, what: string): FatalError {
  return new FatalError("BUCKET_REFUSED", `The bucket ${url} ${what}`, { docsPath });
}

function unreachable(
  { url }: BucketOptions,
  why: string,
  advice = "Check that this machine can reach it.",
): RetryableError {
  return new RetryableError("BUCKET_UNREACHABLE", `Can't use the bucket ${url}: ${why}. ${advice}`, { docsPath });
}
