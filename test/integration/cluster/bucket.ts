import { mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import type { Bucket } from "@quorate/cluster";

/** Starts an S3-compatible server on loopback, with one bucket. */
export async function startBucket(directory: string): Promise<AsyncDisposable & { readonly bucket: Bucket }> {
  const S3rver = createRequire(import.meta.url)("@20minutes/s3rver");
  mkdirSync(directory, { recursive: true });
  const server = new S3rver({
    address: "127.0.0.1",
    port: 0,
    directory,
    silent: true,
    configureBuckets: [{ name: "blocks" }],
  });
  const { port } = await server.run();
  return {
    bucket: {
      url: `http://127.0.0.1:${port}/blocks`,
      region: "us-east-1",
      accessKeyId: "S3RVER",
      secretAccessKey: "S3RVER",
    },
    [Symbol.asyncDispose]: () => server.close(),
  };
}
