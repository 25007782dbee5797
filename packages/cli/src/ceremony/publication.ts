// What a closed ceremony publishes beside its proving keys. All of it follows from those keys and this package.
import { existsSync, readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { Hex } from "@quorate/core/internal";
import { circuitArtifacts, readConstraints } from "@quorate/proofs/internal/node";
import { parseVerificationKey } from "@quorate/receipt-check/internal/questions";
import { keccak256 } from "viem";
import { readJsonFile } from "../input/json-file.ts";
import { ceremonyError, getFinalPath } from "./folder.ts";
import type { VerifiedKey } from "./keys.ts";
import { identifyPhase1 } from "./phase1.ts";
import { listContributors, sha256, TRANSCRIPT } from "./transcript.ts";
import { buildCreationCode, buildVerifierCode } from "./verifier-code.ts";

/** Builds a key's verifier contract, with its source files by name if it was compiled. */
export type BuildVerifier = (key: VerifiedKey) => Promise<{
  readonly bytecode: Hex;
  readonly deployedBytecode: Hex;
  readonly sources?: Readonly<Record<string, string>>;
}>;

/** The files by name, with the transcript last, and the verifiers' code hashes by circuit. */
export type Publication = {
  readonly files: ReadonlyMap<string, string | Buffer>;
  readonly codeHashes: Readonly<Record<string, Hex>>;
};

const fillTemplate: BuildVerifier = async ({ verificationKey }) => {
  const deployedBytecode = buildVerifierCode(parseVerificationKey(verificationKey));
  return { bytecode: buildCreationCode(deployedBytecode), deployedBytecode };
};

/**
 * Derives the files from the final keys.
 *
 * @throws FatalError `USAGE_CEREMONY` if a key has no secret.
 */
export async function buildPublication(
  folder: string,
  keys: readonly VerifiedKey[],
  buildVerifier: BuildVerifier = fillTemplate,
): Promise<Publication> {
  const artifacts = await circuitArtifacts();
  const files = new Map<string, string | Buffer>();
  const codeHashes: Record<string, Hex> = {};
  const circuits: Record<string, object> = {};

  for (const key of keys) {
    const { circuit, contributions } = key;
    if (listContributors(contributions).length === 0)
      throw ceremonyError(`Nobody added a secret to the key of ${circuit}, so anyone could forge proofs.`);

    const { bytecode, deployedBytecode, sources } = await buildVerifier(key);
    const texts = Object.entries({
      [`${circuit}.json`]: formatJson({ ...key.verificationKey, provingKeySha256: sha256(readFileSync(key.path)) }),
      [`${circuit}.verifier.json`]: formatJson({ bytecode, deployedBytecode }),
      ...sources,
    });
    for (const [name, text] of texts) files.set(name, text);
    files.set(`${circuit}.wasm`, readFileSync(artifacts[circuit].wasm));

    codeHashes[circuit] = keccak256(deployedBytecode);
    circuits[circuit] = {
      r1csSha256: sha256(await readConstraints(circuit)),
      ...Object.fromEntries(texts.map(([name, text]) => [`${name} SHA-256`, sha256(text)])),
      codeHash: codeHashes[circuit],
      contributions,
    };
  }

  files.set(TRANSCRIPT, formatJson({ version: 2, phase1Blake2b: identifyPhase1(folder).blake2b, circuits }));
  return { files, codeHashes };
}

/** Whether a closed ceremony has compiled verifiers, and names their compiler. */
export function hasCompiledVerifiers(folder: string): boolean {
  return readTranscript(folder).made !== undefined;
}

/**
 * Checks that whoever closed the ceremony published these files.
 *
 * @throws FatalError `USAGE_CEREMONY`
 */
export function requirePublished(folder: string, { files }: Publication): void {
  const getFacts = ({ phase1Blake2b, circuits }: Record<string, unknown>): unknown => ({ phase1Blake2b, circuits });

  for (const [name, content] of files) {
    const path = getFinalPath(folder, name);
    const isSame =
      name === TRANSCRIPT
        ? isDeepStrictEqual(getFacts(readTranscript(folder)), getFacts(JSON.parse(String(content))))
        : existsSync(path) && readFileSync(path).equals(Buffer.from(content));
    if (!isSame) throw ceremonyError(`${path} doesn't follow from the ceremony's keys. Don't use this folder.`);
  }
}

function readTranscript(folder: string): Record<string, unknown> {
  return { ...(readJsonFile(getFinalPath(folder, TRANSCRIPT), "transcript") as object) };
}

function formatJson(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
