import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { FatalError, type Hex } from "@quorate/core";
import { isHex, keccak256 } from "viem";
import * as z from "zod";
import { readJsonFile, readTextFile } from "../input/json-file.ts";
import { loadQueries } from "../query/queries.ts";

/** A ceremony's output for one circuit. */
export type CeremonyVerifier = {
  readonly circuit: string;
  /** The contract's creation code. */
  readonly bytecode: Hex;
  readonly codeHash: Hex;
  /** The verification key, as stored in its file. */
  readonly key: Readonly<Record<string, unknown>>;
};

/** A finished trusted setup ceremony. */
export type Ceremony = {
  /** Absolute path of its published files. */
  readonly folder: string;
  /** Self-reported names. */
  readonly contributors: readonly string[];
  readonly verifiers: readonly CeremonyVerifier[];
};

const contributions = z.array(z.object({ name: z.string(), beacon: z.string().optional() }));
const transcriptSchema = z.object({
  circuits: z.record(z.enum(["sealed-answer", "scorecard"]), z.looseObject({ contributions })),
});
const code = z.custom<Hex>((value) => isHex(value));
const contractSchema = z.object({ bytecode: code, deployedBytecode: code });

/**
 * Reads a ceremony's published files, and checks them against its transcript. It doesn't verify that the keys derive
 * from the contributions: the ceremony's own check does.
 *
 * @param path - The ceremony's folder, or its `final` subfolder.
 * @throws FatalError `USAGE_CEREMONY`, `USAGE_FILE`, `VERIFICATION_KEY_INVALID`
 */
export async function readCeremony(path: string): Promise<Ceremony> {
  const unusable = (why: string): FatalError =>
    new FatalError("USAGE_CEREMONY", `${path} isn't the folder of a closed ceremony: ${why}. Nothing was sent.`, {
      docsPath: "operate/trusted-setup.md",
    });
  const folder = [resolve(path, "final"), resolve(path)].find((each) => existsSync(join(each, "transcript.json")));
  if (folder === undefined) throw unusable("it has no transcript.json");
  const { data } = transcriptSchema.safeParse(readJsonFile(join(folder, "transcript.json"), "transcript"));
  if (data === undefined) throw unusable("its transcript is about other circuits");
  const { proofs } = await loadQueries();
  const verifiers = Object.entries(data.circuits).map(([circuit, recorded]): CeremonyVerifier => {
    const read = (file: string): unknown => {
      const text = readTextFile(join(folder, file), "file of the ceremony");
      if (createHash("sha256").update(text).digest("hex") !== recorded[`${file} SHA-256`])
        throw unusable(`${file} isn't the file that its transcript names`);
      return readJsonFile(join(folder, file), "file of the ceremony");
    };
    const key = read(`${circuit}.json`) as CeremonyVerifier["key"];
    proofs.parseVerificationKeys({ [circuit]: key });
    const contract = contractSchema.safeParse(read(`${circuit}.verifier.json`)).data;
    if (contract === undefined) throw unusable(`${circuit}.verifier.json holds no contract`);
    return { circuit, key, bytecode: contract.bytecode, codeHash: keccak256(contract.deployedBytecode) };
  });
  const people = data.circuits["sealed-answer"].contributions.filter(({ beacon }) => beacon === undefined);
  return { folder, contributors: people.map(({ name }) => name), verifiers };
}
