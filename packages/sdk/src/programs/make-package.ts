import {
  type Block,
  checkOptions,
  contentHashOf,
  derivePackageKeys,
  type EncryptedPackage,
  encodePackage,
  encryptPackage,
  generatePackageKey,
  hashRequirements,
  type Manifest,
  type OptionNames,
  type Package,
  type Requirements,
  requirementsOf,
  sealDataNote,
  shareFile,
} from "@quorate/core/internal";
import type { Hex } from "viem";
import { encodeFiles } from "../common/encode-files.ts";

/** What {@link makePackage} reads. */
export const MAKE_PACKAGE_PARAMETERS: OptionNames<MakePackageParameters> = {
  manifest: true,
  files: true,
  packageKey: true,
  shared: true,
};

/** What `loadProgram` adds to a package, which may be passed whole. */
const LOADED_MEMBERS = { isRehearsal: true, notes: true, tables: true, sends: true };

/** Parameters of {@link makePackage}. */
export type MakePackageParameters = {
  /** How the program is run, and its limits. */
  readonly manifest: Manifest;
  /** Program and data by file name; text is encoded as UTF-8. */
  readonly files: ReadonlyMap<string, Uint8Array | string> | Readonly<Record<string, Uint8Array | string>>;
  /** 32 bytes. Default: random. Never reuse a key: only pass a derived one if it hasn't encrypted anything else. */
  readonly packageKey?: Uint8Array;
  /**
   * The names of public files, such as an interpreter. The package refers to them by hash, relays store them
   * unencrypted, and providers cache them. Anyone who sees them being fetched can tell which ones a job uses.
   */
  readonly shared?: readonly string[];
};

/** An encrypted package that is ready for a job request. */
export type PreparedPackage = {
  readonly package: Package;
  /** 32 bytes. Anyone who has it can read the package. */
  readonly packageKey: Uint8Array;
  readonly encrypted: EncryptedPackage;
  /** For the request's `contentHash`. */
  readonly contentHash: Hex;
  readonly requirements: Requirements;
  /** For the request's `requirementsHash`. */
  readonly requirementsHash: Hex;
  /** The unencrypted blocks of the shared files. */
  readonly sharedBlocks?: readonly Block[];
};

/** A function like {@link makePackage}, which may run in a worker. */
export type PackageMaker = (
  parameters: Omit<MakePackageParameters, "files"> & Pick<Package, "files">,
) => PreparedPackage | Promise<PreparedPackage>;

/**
 * Encodes and encrypts a program and its data, without uploading anything.
 *
 * @returns The encrypted blocks with their key and hashes.
 * @throws FatalError `MANIFEST_MALFORMED`, `PACKAGE_MALFORMED`, `PACKAGE_TOO_LARGE`.
 */
export function makePackage(parameters: MakePackageParameters): PreparedPackage {
  checkOptions("makePackage", parameters, { ...MAKE_PACKAGE_PARAMETERS, ...LOADED_MEMBERS });
  const files = encodeFiles(parameters.files);
  const names = new Set([...Object.keys(parameters.manifest.shared ?? {}), ...(parameters.shared ?? [])]);
  const shared = [...names].flatMap((name) => {
    const bytes = files.get(name);
    return bytes === undefined ? [] : [{ name, ...shareFile(bytes) }];
  });

  const references = Object.fromEntries(shared.map((file) => [file.name, file.shared]));
  const given = parameters.manifest;
  const manifest: Manifest = names.size === 0 ? given : { ...given, shared: { ...given.shared, ...references } };

  const pkg: Package = { manifest, files };
  const packageKey = parameters.packageKey ?? generatePackageKey();
  const { contentKey } = derivePackageKeys(packageKey);
  const plaintext = encodePackage(sealDataNote(pkg, contentKey));
  const requirements = requirementsOf(pkg.manifest);
  return {
    package: pkg,
    packageKey,
    encrypted: encryptPackage(plaintext, packageKey),
    contentHash: contentHashOf(contentKey, plaintext),
    requirements,
    requirementsHash: hashRequirements(requirements),
    sharedBlocks: shared.flatMap(({ blocks }) => blocks),
  };
}
