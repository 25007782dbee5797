import { existsSync, readFileSync } from "node:fs";
import { type Hex, shellWord } from "@quorate/core/internal";
import { type Contribution, runSetupStep } from "@quorate/proofs/internal/node";
import {
  assessKey,
  CIRCUITS,
  type Circuit,
  describeKeyRisk,
  parseVerificationKey,
} from "@quorate/receipt-check/internal/questions";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import {
  ceremonyError,
  getFinalPath,
  getKeyNumber,
  getKeyPath,
  getPhase1Path,
  isClosed,
  requireNewestKey,
  requireOpen,
} from "./folder.ts";
import { type CeremonyContext, getInitialKey, type VerifiedKey, verifyKey } from "./keys.ts";
import { recordPass } from "./passed-checks.ts";
import { addPhase1, identifyPhase1, type Phase1Options } from "./phase1.ts";
import { type BuildVerifier, buildPublication, hasCompiledVerifiers, requirePublished } from "./publication.ts";
import { listContributors, quoteName } from "./transcript.ts";

/** Options of `ceremony contribute`. */
export type ContributeOptions = Phase1Options & { readonly name: string; readonly ownRandomness?: string | undefined };

const BEACON_EXPONENT = 20;
/** What a key file has room for. */
const MAX_NAME_LENGTH = 64;

/** Verifies the earlier contributions, and adds a secret to each circuit's key. The first call starts the ceremony. */
export async function contribute(context: CeremonyContext, folder: string, options: ContributeOptions): Promise<void> {
  const { output, signal } = context;
  const { name, ownRandomness } = options;
  requireOpen(folder);
  if (name.trim() === "" || name.length > MAX_NAME_LENGTH)
    throw ceremonyError(`--name needs 1 to ${MAX_NAME_LENGTH} characters.`);
  const entropy = ownRandomness === undefined ? new Uint8Array() : readFileSync(ownRandomness);

  if (!existsSync(getPhase1Path(folder))) output.step(`starting a new ceremony in ${folder}: getting its phase 1 file`);
  await addPhase1(folder, options, signal);
  if (!identifyPhase1(folder).isPublic)
    output.warn("This ceremony doesn't use the public phase 1 file, so members will be warned about its keys.");

  // The first contributor may have been stopped between two circuits.
  const begun = CIRCUITS.filter((circuit) => getKeyNumber(folder, circuit) > 0);
  const earlier = await verifyKeys(context, folder, (circuit) => requireNewestKey(folder, circuit), begun);

  const added: Record<string, Contribution> = {};
  for (const circuit of CIRCUITS) {
    const from =
      earlier.find((key) => key.circuit === circuit)?.path ?? (await getInitialKey(context, folder, circuit));
    const to = getKeyPath(folder, circuit, getKeyNumber(folder, circuit) + 1);
    output.step(`adding your secret to the key of ${circuit}`);
    added[circuit] = await runSetupStep("contribute", { from, to, name, entropy }, signal);
  }

  output.result({ added }, [
    ...Object.entries(added).flatMap(([circuit, contribution]) => [circuit, formatContribution(contribution)]),
    `Publish these hashes, signed. Then pass ${folder} on, and wipe this machine.`,
  ]);
}

/** Adds the announced beacon, verifies the keys, and writes what is published. */
export async function close(
  context: CeremonyContext,
  folder: string,
  options: { readonly beacon: string },
): Promise<void> {
  requireOpen(folder);
  const beacon = options.beacon.replace(/^0x/i, "");
  if (!/^([\da-f]{2}){1,255}$/i.test(beacon)) throw ceremonyError("--beacon takes bytes in hex, such as a block hash.");

  for (const circuit of CIRCUITS) {
    const parameters = { from: requireNewestKey(folder, circuit), beacon, exponent: BEACON_EXPONENT };
    context.output.step(`adding the beacon to the key of ${circuit}`);
    await runSetupStep("addBeacon", { ...parameters, to: getFinalKey(folder, circuit) }, context.signal);
  }

  const keys = await verifyKeys(context, folder, (circuit) => getFinalKey(folder, circuit));
  const { files, codeHashes } = await buildPublication(folder, keys);
  for (const [name, content] of files) safeWriteFile(getFinalPath(folder, name), content, SHARED);
  await recordPass(context.home, folder);

  const next = `Publish all of ${folder}. To use its keys: quorate network deploy NAME --ceremony ${shellWord(folder)}`;
  report(context, folder, keys, codeHashes, next);
}

/**
 * Verifies the newest keys and, once the ceremony is closed, everything that it published.
 *
 * @param options - `compileVerifier` rebuilds the verifiers of a ceremony whose publication names a compiler.
 */
export async function check(
  context: CeremonyContext,
  folder: string,
  { compileVerifier }: { readonly compileVerifier?: BuildVerifier },
): Promise<void> {
  const next =
    "Every key follows from this version's circuits. Compare the hashes with what each contributor published.";
  if (!isClosed(folder)) {
    const keys = await verifyKeys(context, folder, (circuit) => requireNewestKey(folder, circuit));
    return report(context, folder, keys, {}, next);
  }

  const isCompiled = hasCompiledVerifiers(folder);
  if (isCompiled && compileVerifier === undefined) {
    throw ceremonyError(
      "An earlier version closed this ceremony, so checking its verifiers needs the Solidity compiler. " +
        'Check it in a clone, as the upgrade notes say under "Proving keys".',
    );
  }

  const keys = await verifyKeys(context, folder, (circuit) => getFinalKey(folder, circuit));
  const publication = await buildPublication(folder, keys, isCompiled ? compileVerifier : undefined);
  requirePublished(folder, publication);
  await recordPass(context.home, folder);
  report(context, folder, keys, publication.codeHashes, next);
}

function getFinalKey(folder: string, circuit: Circuit): string {
  return getFinalPath(folder, `${circuit}.zkey`);
}

async function verifyKeys(
  context: CeremonyContext,
  folder: string,
  getPath: (circuit: Circuit) => string,
  circuits: readonly Circuit[] = CIRCUITS,
): Promise<readonly VerifiedKey[]> {
  const keys: VerifiedKey[] = [];
  for (const circuit of circuits) keys.push(await verifyKey(context, folder, circuit, getPath(circuit)));
  return keys;
}

function report(
  { output }: CeremonyContext,
  folder: string,
  keys: readonly VerifiedKey[],
  codeHashes: Readonly<Record<string, Hex>>,
  next: string,
): void {
  const phase1 = identifyPhase1(folder);
  const circuits = keys.map(({ circuit, contributions, verificationKey }) => {
    const key = { ...parseVerificationKey(verificationKey), contributors: listContributors(contributions) };
    return { circuit, contributions, codeHash: codeHashes[circuit], keyRisk: assessKey(circuit, key) };
  });

  // The file's hash is better evidence than a key's points, which can be copied.
  const risks = new Set(
    circuits.flatMap(({ keyRisk }) => keyRisk ?? (phase1.isPublic ? [] : ("unknown-phase-1" as const))),
  );
  for (const risk of risks) output.warn(describeKeyRisk(risk));

  output.result({ phase1, circuits }, [
    `phase 1${phase1.isPublic ? " of Perpetual Powers of Tau" : ""}, BLAKE2b hash ${phase1.blake2b}`,
    ...circuits.flatMap(({ circuit, contributions, codeHash }) => [
      codeHash === undefined ? circuit : `${circuit}, code hash of its verifier ${codeHash}`,
      ...contributions.map(formatContribution),
    ]),
    next,
  ]);
}

function formatContribution({ name, hash, beacon }: Contribution): string {
  return `  ${quoteName(name)}  ${hash}${beacon === undefined ? "" : `  value ${beacon}`}`;
}
