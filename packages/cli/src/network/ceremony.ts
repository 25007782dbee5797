import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { TEST_CHAINS } from "@quorate/chain/internal";
import { FatalError, type Hex } from "@quorate/core/internal";
import { isHex, keccak256 } from "viem";
import * as z from "zod";
import { listContributors, parseTranscript, sha256, TRANSCRIPT } from "../ceremony/transcript.ts";
import { readJsonFile, readTextFile } from "../input/json-file.ts";
import { loadQueries } from "../query/queries.ts";
import type { Network } from "../state/config.ts";

type KeySettings = Pick<Network, "verifiers" | "verificationKeys">;

/** A ceremony's output for one circuit. */
export type CeremonyVerifier = {
  readonly circuit: string;
  /** The contract's creation code. */
  readonly bytecode: Hex;
  readonly codeHash: Hex;
  /** The verification key, with its contributors and its transcript's hash. Test keys are built in. */
  readonly key?: Readonly<Record<string, unknown>>;
};

/** A finished trusted setup ceremony, or the test keys. */
export type Ceremony = {
  /** Absolute path of its published files. Test keys have none. */
  readonly folder?: string;
  readonly verifiers: readonly CeremonyVerifier[];
};

const code = z.custom<Hex>((value) => isHex(value));
const contractSchema = z.object({ bytecode: code, deployedBytecode: code });

/**
 * Reads a ceremony's published files, and checks them against its transcript. It doesn't verify that the keys derive
 * from the contributions: `verifyCeremony` does.
 *
 * @param path - The ceremony's folder, or its `final` subfolder.
 * @throws FatalError `USAGE_CEREMONY`, `USAGE_FILE`, `VERIFICATION_KEY_INVALID`
 */
export async function readCeremony(path: string): Promise<Required<Ceremony>> {
  const unusable = (why: string): FatalError =>
    new FatalError("USAGE_CEREMONY", `${path} isn't the folder of a closed ceremony: ${why}. Nothing was sent.`, {
      docsPath: "operate/trusted-setup.md",
    });
  const folder = [resolve(path, "final"), resolve(path)].find((each) => existsSync(join(each, TRANSCRIPT)));
  if (folder === undefined) throw unusable("it has no transcript.json");
  const records = parseTranscript(readJsonFile(join(folder, TRANSCRIPT), "transcript"));
  if (records === undefined) throw unusable("its transcript is about other circuits");
  const transcriptSha256 = sha256(readFileSync(join(folder, TRANSCRIPT)));

  const { proofs } = await loadQueries();
  const verifiers = Object.entries(records).map(([circuit, recorded]): CeremonyVerifier => {
    const read = (file: string): unknown => {
      const text = readTextFile(join(folder, file), "file of the ceremony");
      if (sha256(text) !== recorded[`${file} SHA-256`])
        throw unusable(`${file} isn't the file that its transcript names`);
      return readJsonFile(join(folder, file), "file of the ceremony");
    };

    const contributors = listContributors(recorded.contributions);
    const key = { ...(read(`${circuit}.json`) as object), contributors, transcriptSha256 };
    proofs.parseVerificationKeys({ [circuit]: key });
    const contract = contractSchema.safeParse(read(`${circuit}.verifier.json`)).data;
    if (contract === undefined) throw unusable(`${circuit}.verifier.json holds no contract`);
    return { circuit, key, bytecode: contract.bytecode, codeHash: keccak256(contract.deployedBytecode) };
  });
  return { folder, verifiers };
}

/**
 * The keys to deploy: a ceremony's, or else the test keys where money isn't real. Undefined if there are neither.
 *
 * @throws What {@link readCeremony} throws.
 */
export async function chooseKeys(chainId: number, ceremonyFolder: string | undefined): Promise<Ceremony | undefined> {
  if (ceremonyFolder !== undefined) return await readCeremony(ceremonyFolder);
  if (!TEST_CHAINS.includes(chainId)) return undefined;

  const { buildCreationCode } = await import("../ceremony/verifier-code.ts");
  const { sealedAnswerVerifierArtifact, scorecardVerifierArtifact } = await import("@quorate/abi/artifacts");
  const artifacts = { "sealed-answer": sealedAnswerVerifierArtifact, scorecard: scorecardVerifierArtifact };
  const verifiers = Object.entries(artifacts).map(([circuit, { deployedBytecode }]) => ({
    circuit,
    bytecode: buildCreationCode(deployedBytecode, TEST_CHAINS),
    codeHash: keccak256(deployedBytecode),
  }));
  return { verifiers };
}

/** A network's key settings with a ceremony's added last. Earlier verifiers stay, because receipts refer to them. */
export function addKeys(network: KeySettings, ceremony: Ceremony): KeySettings {
  const verifiers = { ...network.verifiers };
  const verificationKeys = { ...network.verificationKeys };
  for (const { circuit, codeHash, key } of ceremony.verifiers) {
    verifiers[circuit] = [...(verifiers[circuit] ?? []).filter((known) => known !== codeHash), codeHash];
    if (key !== undefined) verificationKeys[codeHash] = key;
  }
  return { verifiers, verificationKeys };
}

/**
 * Says who made the keys of every verifier that a network accepts, and warns of those that aren't safe.
 *
 * @throws FatalError `VERIFICATION_KEY_INVALID`
 */
export async function describeKeys(network: KeySettings): Promise<readonly string[]> {
  if (network.verifiers === undefined) return [];
  const { describeVerifiers } = await import("../ceremony/describe-verifiers.ts");
  return describeVerifiers(network);
}
