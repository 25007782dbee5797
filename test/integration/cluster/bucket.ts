// A real S3 server: SeaweedFS, with all its ports on loopback.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts, until } from "@quorate/testkit";
import { AwsClient } from "aws4fetch";
import { getCondaProgram } from "../../../scripts/test/conda.ts";

// No test may ask a cloud's metadata service for credentials.
process.env.AWS_EC2_METADATA_DISABLED = "true";

/** The users, with what they may do. Each one's secret is `<name>-secret`. */
const USERS = { owner: ["Admin"], reader: ["Read", "List"], writer: ["Write", "List"] };
/** A role that the owner may assume, with the rights that the guide names. */
export const ROLE = "arn:aws:iam::000000000000:role/relay";
const allow = (...statements: readonly object[]) => ({
  Version: "2012-10-17",
  Statement: statements.map((statement) => ({ Effect: "Allow", ...statement })),
});
const IAM = {
  sts: { tokenDuration: "1h", maxSessionLength: "12h", issuer: "test", signingKey: btoa("k".repeat(32)) },
  policy: { defaultEffect: "Deny" },
  roles: [
    {
      roleName: "relay",
      roleArn: ROLE,
      attachedPolicies: ["blocks"],
      trustPolicy: allow({ Principal: { AWS: "*" }, Action: ["sts:AssumeRole"] }),
    },
  ],
  policies: [
    {
      name: "blocks",
      document: allow(
        { Action: ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], Resource: ["arn:aws:s3:::blocks/*"] },
        { Action: ["s3:ListBucket"], Resource: ["arn:aws:s3:::blocks"] },
      ),
    },
  ],
};
const PARTS = ["master", "volume", "filer", "s3"];
const PORTS = PARTS.flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);

/** A running server, and its bucket with the owner's key. */
export type TestBucket = AsyncDisposable & {
  readonly bucket: Readonly<Record<"url" | "region" | "accessKeyId" | "secretAccessKey", string>>;
};

/** Starts an S3 server with one bucket. */
export async function startBucket(directory: string): Promise<TestBucket> {
  const weed = getCondaProgram("seaweedfs");
  mkdirSync(directory, { recursive: true });
  const identities = Object.entries(USERS).map(([name, actions]) => ({
    name,
    actions,
    credentials: [{ accessKey: name, secretKey: `${name}-secret` }],
  }));
  writeFileSync(join(directory, "users.json"), JSON.stringify({ identities }));
  writeFileSync(join(directory, "iam.json"), JSON.stringify(IAM));
  const firstPort = await freePorts(PORTS.length);
  const settings: Readonly<Record<string, unknown>> = {
    ...Object.fromEntries(PORTS.map((name, index) => [name, firstPort + index])),
    dir: ".",
    ip: "127.0.0.1",
    "ip.bind": "127.0.0.1",
    "master.telemetry": false,
    "master.peers": "none",
    "master.volumeSizeLimitMB": 256,
    "volume.max": 32,
    "volume.minFreeSpace": 0,
    "filer.localSocket": "filer.sock",
    s3: true,
    "s3.config": "users.json",
    "s3.iam.config": "iam.json",
    "s3.localSocket": "s3.sock",
    "s3.port.iceberg": 0,
  };
  const flags = Object.entries(settings).map(([name, value]) => `-${name}=${value}`);
  const child = spawn(weed, ["-logtostderr", "server", ...flags], {
    cwd: directory,
    env: { HOME: directory, TMPDIR: directory, AWS_EC2_METADATA_DISABLED: "true" },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (text) => {
    log = `${log}${text}`.slice(-4_000);
  });
  const ended = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await ended;
    // It puts these in /tmp, whatever it's told.
    for (const part of PARTS)
      rmSync(`/tmp/seaweedfs-${part}-grpc-${settings[`${part}.port.grpc`]}.sock`, { force: true });
  };
  const bucket = {
    url: `http://127.0.0.1:${settings["s3.port"]}/blocks`,
    region: "us-east-1",
    accessKeyId: "owner",
    secretAccessKey: "owner-secret",
  };
  const client = new AwsClient({ ...bucket, service: "s3", retries: 0 });
  const send = async (method: string, path: string, body: string | null = null): Promise<boolean> => {
    const response = await client.fetch(bucket.url + path, { method, body, signal: AbortSignal.timeout(20_000) });
    await response.arrayBuffer();
    return response.ok;
  };
  // After the first write, a new server holds back all others for up to 15 seconds.
  const write = (): Promise<boolean> => send("PUT", "/up", "1");
  const isReady = async (): Promise<boolean> =>
    ((await send("HEAD", "")) || (await send("PUT", ""))) &&
    (await write()) &&
    (await write()) &&
    send("DELETE", "/up");
  try {
    await until(async () => child.exitCode !== null || (await isReady()), { what: "S3", timeoutMs: 120_000 });
    if (child.exitCode !== null) throw new Error(`weed ended with ${child.exitCode}`);
  } catch (cause) {
    await stop();
    throw new Error(`SeaweedFS didn't start:\n${log}`, { cause });
  }
  return { bucket, [Symbol.asyncDispose]: stop };
}
