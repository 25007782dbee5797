import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener, request } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, it } from "node:test";
import { promisify } from "node:util";
import { type Bucket, checkBucket, readLink } from "@quorate/cluster/internal";
import { getRelayStorage, startRelay } from "@quorate/relay/internal";
import { testAddress } from "@quorate/testkit";
import { AwsClient } from "aws4fetch";
import { createBucketBlobs } from "../../../packages/cluster/src/state/bucket.ts";
import { currentPrograms } from "../../../scripts/lib/programs.ts";
import { ROLE } from "./bucket.ts";
import { getBucket, newDatabase, newFolder, withEnvironment } from "./servers.ts";

const bucket = await getBucket();
const { url, region } = bucket;
const { origin } = new URL(url);
const bytes = Uint8Array.of(1, 2, 3);
const as = (user: string): Bucket => ({ url, region, accessKeyId: user, secretAccessKey: `${user}-secret` });

/** An environment without credentials, whatever this machine has. */
function createEnvironment(more: Readonly<Record<string, string>> = {}): Record<string, string> {
  const cleared = Object.keys(process.env).flatMap((name) => (name.startsWith("AWS_") ? [[name, ""]] : []));
  const folder = newFolder();
  return {
    ...Object.fromEntries(cleared),
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ENDPOINT_URL: origin,
    AWS_CONFIG_FILE: join(folder, "config"),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, "credentials"),
    ...more,
  };
}

async function serve(listener: RequestListener): Promise<AsyncDisposable & { readonly origin: string }> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => void server.close().closeAllConnections(),
  };
}

/** A proxy that replaces some of the server's answers with one of S3's errors, as `[status, code]`. */
function startProxy(replace: (status: number) => readonly [number, string] | undefined) {
  return serve((incoming, outgoing) => {
    const { method, headers } = incoming;
    const forwarded = request(origin + incoming.url, { method, headers, agent: false }, (answer) => {
      const [status, code] = replace(answer.statusCode ?? 0) ?? [];
      if (status === undefined) return void answer.pipe(outgoing.writeHead(answer.statusCode ?? 0, answer.headers));
      answer.resume();
      outgoing.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
    });
    incoming.pipe(forwarded);
  });
}

/** Gets temporary credentials from the server's token service. */
async function assumeRole(): Promise<Readonly<Record<"AccessKeyId" | "SecretAccessKey" | "Token", string>>> {
  const response = await new AwsClient({ ...bucket, service: "sts" }).fetch(origin, {
    headers: { "content-type": "application/x-www-form-urlencoded" },
    body: `${new URLSearchParams({ Action: "AssumeRole", Version: "2011-06-15", RoleArn: ROLE, RoleSessionName: "test" })}`,
  });
  const text = await response.text();
  const read = (tag: string): string => new RegExp(`<${tag}>(.*?)<`).exec(text)?.[1] ?? assert.fail(text);
  return { AccessKeyId: read("AccessKeyId"), SecretAccessKey: read("SecretAccessKey"), Token: read("SessionToken") };
}

async function runQuorate(home: string, env: Readonly<Record<string, string>>, ...words: readonly string[]) {
  const argv = [join(await currentPrograms(), "main.js"), "--home", home, ...words];
  return await promisify(execFile)(process.execPath, argv, { env: { ...env, HOME: home } });
}

const relaySettings = { markets: [{ chainId: 31_337, market: testAddress(1) }], port: 0 };

/** A state folder with an agent's data and a relay's. */
async function createHome(): Promise<string> {
  const home = newFolder();
  mkdirSync(join(home, "provider", "data"), { recursive: true });
  writeFileSync(join(home, "provider", "data", "votes.db"), "");
  await (await startRelay({ ...relaySettings, dataDir: getRelayStorage(join(home, "relay")).folder })).close();
  return home;
}

describe("an S3 bucket", () => {
  it("names the right that is missing", async () => {
    await checkBucket(bucket);
    const refused = (message: RegExp) => ({ code: "BUCKET_REFUSED", message });
    await assert.rejects(checkBucket(as("reader")), refused(/Allow s3:PutObject/));
    await assert.rejects(checkBucket(as("writer")), refused(/Allow s3:GetObject/));
    await assert.rejects(checkBucket({ ...bucket, secretAccessKey: "wrong" }), refused(/SignatureDoesNotMatch/));
    await withEnvironment(createEnvironment(), () =>
      assert.rejects(checkBucket({ url, region }), refused(/needs credentials/)),
    );
  });

  it("that hides missing keys, as AWS does without the right to list, is refused before any server moves", async () => {
    await using proxy = await startProxy((status) => (status === 404 ? [403, "AccessDenied"] : undefined));
    const home = await createHome();
    const env = createEnvironment({ AWS_ACCESS_KEY_ID: "owner", AWS_SECRET_ACCESS_KEY: "owner-secret" });
    const words = ["migrate", "--to", await newDatabase(), "--blocks", `${proxy.origin}/blocks`];
    await assert.rejects(runQuorate(home, env, ...words), { stderr: /Allow\s+s3:ListBucket/ });
    for (const folder of ["provider/data", "relay"])
      assert.equal(existsSync(join(home, folder, "database.json")), false);
  });

  it("gets more patience when it says SlowDown than when it fails", async () => {
    let errors: (readonly [number, string])[] = [];
    await using proxy = await startProxy(() => errors.pop());
    const blobs = createBucketBlobs({ ...bucket, url: `${proxy.origin}/blocks` }, "slow");
    errors = Array(5).fill([503, "SlowDown"]);
    await blobs.put("a", bytes);
    assert.deepEqual([errors.length, await blobs.get("a")], [0, Buffer.from(bytes)]);
    errors = Array(5).fill([500, "InternalError"]);
    await assert.rejects(blobs.get("a"), { code: "BUCKET_UNREACHABLE", message: /InternalError/ });
    assert.equal(errors.length, 2);
  });

  it("takes a session token, which isn't saved, and the relay then assumes a role by itself", async () => {
    const { AccessKeyId, SecretAccessKey, Token } = await assumeRole();
    const keys = { AWS_ACCESS_KEY_ID: AccessKeyId, AWS_SECRET_ACCESS_KEY: SecretAccessKey };
    await withEnvironment(createEnvironment(keys), () =>
      assert.rejects(checkBucket({ url, region }), { code: "BUCKET_REFUSED" }),
    );
    const home = await createHome();
    const dataDir = join(home, "relay");
    const words = ["migrate", "--to", await newDatabase(), "--blocks", url];
    await runQuorate(home, createEnvironment({ ...keys, AWS_SESSION_TOKEN: Token }), ...words);
    assert.deepEqual(readLink(dataDir)?.bucket, { url, region, accessKeyId: "", secretAccessKey: "" });

    const env = createEnvironment({ AWS_PROFILE: "relay" });
    writeFileSync(
      env.AWS_CONFIG_FILE as string,
      `[profile relay]\nrole_arn = ${ROLE}\nsource_profile = owner\n` +
        "[profile owner]\naws_access_key_id = owner\naws_secret_access_key = owner-secret\n",
    );
    await withEnvironment(env, async () => {
      const relay = await startRelay({ ...relaySettings, dataDir });
      assert.equal((await fetch(`${relay.url}/ready`).finally(relay.close)).status, 200);
    });
    await runQuorate(home, env, "migrate", "--to", "sqlite");
  });

  it("gets a container's credentials anew when they expire, and not before", async () => {
    const credentials = await assumeRole();
    const lifetimesMs = [-1_000, 3_600_000];
    let asked = 0;
    await using endpoint = await serve((_, response) => {
      const Expiration = new Date(Date.now() + (lifetimesMs[asked++] ?? 0)).toISOString();
      response.end(JSON.stringify({ ...credentials, Expiration }));
    });
    await withEnvironment(createEnvironment({ AWS_CONTAINER_CREDENTIALS_FULL_URI: endpoint.origin }), async () => {
      const blobs = createBucketBlobs({ url, region }, "container");
      for (const name of ["a", "b", "c", "d"]) await blobs.put(name, bytes);
    });
    assert.equal(asked, 2);
  });

  it("reads a credentials file again when its key is no longer accepted", async () => {
    const env = createEnvironment();
    const write = (user: string): void =>
      writeFileSync(
        env.AWS_SHARED_CREDENTIALS_FILE as string,
        `[default]\naws_access_key_id = ${user}\naws_secret_access_key = ${user}-secret\n`,
      );
    await withEnvironment(env, async () => {
      const blobs = createBucketBlobs({ url, region }, "file");
      write("gone");
      await assert.rejects(blobs.put("a", bytes), { code: "BUCKET_REFUSED" });
      write("owner");
      await blobs.put("a", bytes);
      assert.deepEqual(await blobs.get("a"), Buffer.from(bytes));
    });
  });
});
