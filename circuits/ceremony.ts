// Makes the keys that may guard money, by people who don't have to trust each other: docs/operate/trusted-setup.md.
import { createHash, randomBytes } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { zKey } from "snarkjs";
import { type Hex, keccak256 } from "viem";
import { compileCircuit, endWorkers, exportVerifier, sha256, versionOf } from "../scripts/circuits/compile.ts";
import { type Instance, mainOf, readConfig } from "../scripts/circuits/config.ts";
import { verifierSource } from "../scripts/circuits/verifier.ts";
import { isMain, prettyJson, readOptions } from "../scripts/lib/check.ts";
import { compile } from "../scripts/verify/solidity.ts";

const USAGE = `usage: node circuits/ceremony.ts contribute <folder> --name <you> [--phase1 <file> --hash <blake2b>] [--own-randomness <file>]
       node circuits/ceremony.ts check <folder>
       node circuits/ceremony.ts close <folder> --beacon <hex>

contribute  checks what others did, adds your secret to each circuit's key, and prints the hashes that you publish. Whoever
            begins names the file of a public phase 1, and the BLAKE2b hash that its organizers publish.
check       tells who contributed, and whether every key follows from this checkout's circuits
close       adds the public value that was announced, checks everything, and writes keys, verifiers and transcript to <folder>/final`;

/** A contribution to the key of a circuit, as its file proves it. */
export type Contribution = { readonly name: string; readonly hash: string; readonly beacon?: string };

const FIRST_PHASE = "phase1.ptau";
const TRANSCRIPT = "transcript.json";
const BEACON_EXPONENT = 20;
/** As for the markets. */
const OPTIMIZER = { enabled: true, runs: 100 };

/** The transcript is written last. */
const isClosed = (folder: string): boolean => existsSync(join(folder, "final", TRANSCRIPT));

function requireOpen(folder: string): void {
  if (isClosed(folder)) throw new Error(`The ceremony in ${folder} is closed. Its keys may be in use, so they stay.`);
}

/** Keys of a circuit, oldest first. */
const keysIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder)
        .filter((file) => /^\d{4}\.zkey$/.test(file))
        .sort()
        .map((file) => join(folder, file))
    : [];

function newestKey(folder: string, circuit: string): string {
  const newest = keysIn(join(folder, circuit)).at(-1);
  if (newest === undefined) throw new Error(`${folder} has no key of ${circuit}. Is it the ceremony's folder?`);
  return newest;
}

/** Who contributed to a key, in order. Throws unless it follows from the circuit and the first phase. */
export async function contributionsTo(
  instance: Instance,
  phase1: string,
  key: string,
): Promise<readonly Contribution[]> {
  const said: string[] = [];
  const note = (text: string): void => void said.push(text);
  const { r1cs } = await compileCircuit(mainOf(instance));
  const logger = { info: note, error: note, warn: note, debug: () => {} };
  if (!(await zKey.verifyFromR1cs(r1cs, phase1, key, logger)))
    throw new Error(`${key} isn't a key of this checkout's ${instance.name}: ${said.at(-1)?.trim()}`);
  // Newest first; the beacon's value follows its line.
  return said
    .flatMap((text, line): Contribution[] => {
      const [, name, hash] = /^contribution #\d+ ([\s\S]*):\n([\s\da-f]+)$/.exec(text) ?? [];
      const [, beacon] = /^Beacon generator: (\w+)/.exec(said[line + 1] ?? "") ?? [];
      return name === undefined || hash === undefined
        ? []
        : [{ name, hash: hash.replace(/\s/g, ""), ...(beacon === undefined ? {} : { beacon }) }];
    })
    .reverse();
}

/** Checks the newest key of each circuit. Throws when none is there, or one doesn't follow from its sources. */
export async function checkCeremony(
  folder: string,
  instances: readonly Instance[],
): Promise<ReadonlyMap<string, readonly Contribution[]>> {
  const found = new Map<string, readonly Contribution[]>();
  for (const instance of instances) {
    const newest = newestKey(folder, instance.name);
    found.set(instance.name, await contributionsTo(instance, join(folder, FIRST_PHASE), newest));
  }
  return found;
}

/** Takes the file of a public first phase into a new folder. Throws unless it has the published hash. */
export function beginCeremony(folder: string, phase1: string, published: string): void {
  requireOpen(folder);
  const hash = createHash("blake2b512").update(readFileSync(phase1)).digest("hex");
  if (hash !== published.replace(/\s/g, "").toLowerCase())
    throw new Error(`${phase1} has the BLAKE2b hash ${hash}, which isn't the one you gave. Don't use this file.`);
  mkdirSync(folder, { recursive: true });
  copyFileSync(phase1, join(folder, FIRST_PHASE));
}

/** Adds a secret to the newest key of each circuit; it exists in this process alone. Returns what was added. */
export async function contribute(
  folder: string,
  instances: readonly Instance[],
  name: string,
  own: Uint8Array = new Uint8Array(),
): Promise<ReadonlyMap<string, Contribution>> {
  requireOpen(folder);
  if (!existsSync(join(folder, FIRST_PHASE)))
    throw new Error(`${folder} has no ceremony yet. To begin one, add --phase1 FILE --hash HASH.`);
  // Whoever began may have been stopped between two circuits, or before their secret was added.
  const begun = instances.filter(({ name }) => keysIn(join(folder, name)).some((key) => !key.endsWith("0000.zkey")));
  await checkCeremony(folder, begun);
  const added = new Map<string, Contribution>();
  for (const instance of instances) {
    const keys = join(folder, instance.name);
    if (!begun.includes(instance)) {
      mkdirSync(keys, { recursive: true });
      const { r1cs } = await compileCircuit(mainOf(instance));
      if ((await zKey.newZKey(r1cs, join(folder, FIRST_PHASE), join(keys, "0000.zkey"))) === -1)
        throw new Error(`${instance.name} doesn't fit the first phase: take a file of at least 2^14`);
    }
    const before = keysIn(keys);
    const next = join(keys, `${String(before.length).padStart(4, "0")}.zkey`);
    const secret = createHash("sha512").update(randomBytes(64)).update(own).digest("hex");
    const hash = await zKey.contribute(before.at(-1) as string, `${next}.part`, name, secret);
    renameSync(`${next}.part`, next);
    added.set(instance.name, { name, hash: Buffer.from(hash).toString("hex") });
  }
  return added;
}

/** The verifier of a circuit under the keys of a ceremony, which takes every chain. */
export const verifierOf = async (instance: Instance, zkey: string): Promise<string> =>
  verifierSource(await exportVerifier(zkey), instance, "circuits/ceremony.ts");

/** What is published beside the final keys, by file name. All of it follows from them and from this checkout. */
async function publicationOf(folder: string, instances: readonly Instance[]) {
  const all = new Map<string, string | Buffer>();
  const circuits: Record<string, { readonly codeHash: Hex; readonly contributions: readonly Contribution[] }> = {};
  for (const instance of instances) {
    const { name, verifier } = instance;
    const zkey = join(folder, "final", `${name}.zkey`);
    const contributions = await contributionsTo(instance, join(folder, FIRST_PHASE), zkey);
    if (contributions.every(({ beacon }) => beacon !== undefined))
      throw new Error(`Nobody added a secret to the key of ${name}, so anybody could forge proofs.`);
    const source = await verifierOf(instance, zkey);
    const contract = `${verifier}.sol:${verifier}`;
    const built = compile([contract], new Map([[`${verifier}.sol`, source]]), OPTIMIZER).get(contract)?.contract;
    const { bytecode, deployedBytecode } = built as Readonly<Record<"bytecode" | "deployedBytecode", Hex>>;
    const files = Object.entries({
      [`${name}.json`]: prettyJson({
        ...(await zKey.exportVerificationKey(zkey)),
        provingKeySha256: sha256(readFileSync(zkey)),
      }),
      [`${verifier}.sol`]: source,
      [`${name}.verifier.json`]: prettyJson({ bytecode, deployedBytecode }),
    });
    const { r1cs, wasm } = await compileCircuit(mainOf(instance));
    for (const [file, text] of files) all.set(file, text);
    all.set(`${name}.wasm`, readFileSync(wasm));
    const hashes = {
      r1csSha256: sha256(readFileSync(r1cs)),
      ...Object.fromEntries(files.map(([file, text]) => [`${file} SHA-256`, sha256(text)])),
    };
    circuits[name] = { ...hashes, codeHash: keccak256(deployedBytecode), contributions };
  }
  const transcript = {
    made: Object.fromEntries(["circom2", "circomlib", "snarkjs", "solc"].map((name) => [name, versionOf(name)])),
    phase1Blake2b: createHash("blake2b512")
      .update(readFileSync(join(folder, FIRST_PHASE)))
      .digest("hex"),
    circuits,
  };
  return { transcript, files: all.set(TRANSCRIPT, prettyJson(transcript)) };
}

/** Adds the announced value, hashed 2^exponent times, checks the keys, and writes what is published. Returns the transcript. */
export async function closeCeremony(
  folder: string,
  instances: readonly Instance[],
  beacon: string,
  exponent = BEACON_EXPONENT,
) {
  requireOpen(folder);
  const final = join(folder, "final");
  for (const { name } of instances) newestKey(folder, name);
  mkdirSync(final, { recursive: true });
  for (const { name } of instances) {
    const zkey = join(final, `${name}.zkey`);
    rmSync(zkey, { force: true });
    await zKey.beacon(newestKey(folder, name), zkey, "beacon", beacon, exponent);
  }
  const { transcript, files } = await publicationOf(folder, instances);
  for (const [file, content] of files) writeFileSync(join(final, file), content);
  return transcript;
}

/** Checks the final keys, and that whoever closed the ceremony published what follows from them. Returns the transcript. */
export async function checkClosed(folder: string, instances: readonly Instance[]) {
  const { transcript, files } = await publicationOf(folder, instances);
  for (const [file, content] of files) {
    const path = join(folder, "final", file);
    if (!existsSync(path) || !readFileSync(path).equals(Buffer.from(content)))
      throw new Error(`${path} isn't what follows from the ceremony's keys. Don't use this folder.`);
  }
  return transcript;
}

async function main(): Promise<void> {
  const text = { type: "string" } as const;
  const options = readOptions(USAGE, { name: text, phase1: text, hash: text, "own-randomness": text, beacon: text });
  const { positionals, name, phase1, hash, "own-randomness": own, beacon } = options;
  const [command, folder] = positionals;
  const { instances } = readConfig();
  const print = (title: string, contributions: readonly Contribution[]): void => {
    console.log(title);
    for (const each of contributions)
      console.log(`  ${JSON.stringify(each.name)}  ${each.hash}${each.beacon ? `  value ${each.beacon}` : ""}`);
  };
  const printClosed = ({ circuits, phase1Blake2b }: Awaited<ReturnType<typeof checkClosed>>): void => {
    console.log(`first phase, BLAKE2b hash ${phase1Blake2b}`);
    for (const [circuit, { codeHash, contributions }] of Object.entries(circuits))
      print(`${circuit}, code hash of its verifier ${codeHash}`, contributions);
  };
  if (folder !== undefined) console.error("This takes a few minutes for each circuit.");
  if (command === "contribute" && folder !== undefined && name !== undefined) {
    if (phase1 !== undefined && hash !== undefined) beginCeremony(folder, phase1, hash);
    const added = await contribute(folder, instances, name, own === undefined ? undefined : readFileSync(own));
    for (const [circuit, contribution] of added) print(circuit, [contribution]);
    console.log(`Publish these hashes, signed. Then pass ${folder} on, and wipe this machine.`);
  } else if (command === "check" && folder !== undefined) {
    if (isClosed(folder)) printClosed(await checkClosed(folder, instances));
    else for (const [circuit, contributions] of await checkCeremony(folder, instances)) print(circuit, contributions);
    console.log("Every key follows from this checkout. Compare the hashes with what each contributor published.");
  } else if (command === "close" && folder !== undefined && /^(0x)?([\da-f]{2})+$/i.test(beacon ?? "")) {
    printClosed(await closeCeremony(folder, instances, (beacon ?? "").replace(/^0x/i, "")));
    console.log(`Publish all of ${folder}. To use its keys: quorate network deploy NAME --ceremony ${folder}`);
  } else {
    console.error(USAGE);
    process.exitCode = 64;
  }
}

if (isMain(import.meta.url)) {
  try {
    await main();
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  } finally {
    await endWorkers();
  }
}
