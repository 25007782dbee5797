import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

test("everything but the prover bundles for browsers, without Node, snarkjs or circomlibjs", async () => {
  const result = await build({
    entryPoints: [fileURLToPath(new URL("./internal.ts", import.meta.url))],
    bundle: true,
    write: false,
    metafile: true,
    minify: true,
    platform: "browser",
    format: "esm",
    logLevel: "silent",
  });
  const inputs = Object.keys(result.metafile.inputs);
  assert.ok(inputs.some((name) => name.endsWith("proofs/src/review.ts")));
  const foreign = inputs.filter((name) =>
    /^node:|node_modules\/(snarkjs|circomlibjs|circom_runtime|ffjavascript)\/|proofs\/src\/prover\//.test(name),
  );
  assert.deepEqual(foreign, []);
});
