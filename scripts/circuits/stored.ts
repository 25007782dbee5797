// What proves, compressed in circuits/keys: a checkout and an installation from git have it without the minutes that making it takes.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { writeFileAtomicSync } from "@quorate/core/internal/node";
import { root } from "../lib/workspace.ts";

const stored = join(root, "circuits", "keys");
const SUFFIX = ".br";

/** Unpacks witness calculators and proving keys to where `@quorate/proofs` looks for them, unless those of the verification keys lie there. */
export function unpackArtifacts(folder: string = join(root, "packages", "proofs", "artifacts")): void {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(stored).filter((file) => file.endsWith(".json"))) {
    const circuit = name.slice(0, -".json".length);
    // Only a ceremony reads the constraints, so they stay compressed.
    copyIfChanged(`${circuit}.r1cs${SUFFIX}`, folder);

    const { provingKeySha256 } = JSON.parse(readFileSync(join(stored, name), "utf8")) as { provingKeySha256: string };
    const isCurrent = (key: Uint8Array): boolean => createHash("sha256").update(key).digest("hex") === provingKeySha256;
    const [wasm, zkey] = [`${circuit}.wasm`, `${circuit}.zkey`];
    if (existsSync(join(folder, wasm)) && existsSync(join(folder, zkey)) && isCurrent(readFileSync(join(folder, zkey))))
      continue;
    for (const file of [wasm, zkey]) {
      const bytes = brotliDecompressSync(readFileSync(join(stored, file + SUFFIX)));
      if (file === zkey && !isCurrent(bytes))
        throw new Error(`circuits/keys/${file}${SUFFIX} is not the key of ${name}: restore both`);
      // A prover that reads meanwhile finds the old file or the new one, never half of it.
      writeFileAtomicSync(join(folder, file), bytes, 0o666);
    }
  }
}

function copyIfChanged(name: string, folder: string): void {
  const bytes = readFileSync(join(stored, name));
  const target = join(folder, name);
  if (!existsSync(target) || !readFileSync(target).equals(bytes)) writeFileAtomicSync(target, bytes, 0o666);
}

/** Compares a stored file, as `scorecard.zkey`, with what was built, or stores it; a finding when it stays another one. */
export function keepArtifact(name: string, bytes: Uint8Array, write: boolean): readonly string[] {
  const file = join(stored, name + SUFFIX);
  if (existsSync(file) && brotliDecompressSync(readFileSync(file)).equals(bytes)) return [];
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 9,
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  };
  if (!write) return [`circuits/keys/${name}${SUFFIX} is not current: node scripts/circuits.ts --write`];
  writeFileSync(file, brotliCompressSync(bytes, { params }));
  return [];
}
