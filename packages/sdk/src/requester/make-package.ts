import {
  type Block,
  contentHashOf,
  derivePackageKeys,
  type EncryptedPackage,
  encodePackage,
  encryptPackage,
  generatePackageKey,
  hashRequirements,
  type Manifest,
  type Package,
  type Requirements,
  requirementsOf,
  shareFile,
} from "@quorate/core";
import type { Hex } from "viem";
import { filesOf } from "../internal/files-of.ts";

/** Parameters of {@link makePackage}. */
export type MakePackageParameters = {
  /** How the program is run, and its limits. */
  readonly manifest: Manifest;
  /** Program and data by file name; text is encoded as UTF-8. */
  readonly files: ReadonlyMap<string, Uint8Array | string> | Readonly<Record<string, Uint8Array | string>>;
  /**
   * 32 bytes; random by default. One package, one key: give a derived key only if nothing else was ever encrypted under it.
   */
  readonly packageKey?: Uint8Array;
  /**
   * Names of files that are public, such as an interpreter: the package names them by their hash, relays get them in the plain, and
   * providers keep them. Whoever sees that they are fetched can tell which ones a job uses.
   */
  readonly shared?: readonly string[];
};

/** A package, encrypted and ready to be asked for. */
export type PreparedPackage = {
  readonly package: Package;
  /** 32 bytes; secret. Whoever has it reads the package. */
  readonly packageKey: Uint8Array;
  readonly encrypted: EncryptedPackage;
  /** `contentHash` of the request. */
  readonly contentHash: Hex;
  readonly requirements: Requirements;
  /** `requirementsHash` of the request. */
  readonly requirementsHash: Hex;
  /** Public blocks of the files that the package shares. */
  readonly sharedBlocks?: readonly Block[];
};

/** Makes packages here or elsewhere; the shape of {@link makePackage}. */
export type PackageMaker = (
  parameters: Omit<MakePackageParameters, "files"> & Pick<Package, "files">,
) => PreparedPackage | Promise<PreparedPackage>;

/**
 * Encodes and encrypts program and data. Nothing leaves the machine.
 *
 * @param parameters Manifest, files, optionally a key.
 * @returns The encrypted blocks with their key and hashes.
 * @throws FatalError `MANIFEST_MALFORMED`, `PACKAGE_MALFORMED`, `PACKAGE_TOO_LARGE`.
 */
export function makePackage(parameters: MakePackageParameters): PreparedPackage {
  const files = filesOf(parameters.files);
  const names = new Set([...Object.keys(parameters.manifest.shared ?? {}), ...(parameters.shared ?? [])]);
  const shared = [...names].flatMap((name) => {
    const bytes = files.get(name);
    return bytes === undefined ? [] : [{ name, ...shareFile(bytes) }];
  });
  const manifest: Manifest =
    names.size === 0
      ? parameters.manifest
      : {
          ...parameters.manifest,
          shared: {
            ...parameters.manifest.shared,
            ...Object.fromEntries(shared.map((file) => [file.name, file.shared])),
          },
        };
  const pkg: Package = { manifest, files };
  const plaintext = encodePackage(pkg);
  const packageKey = parameters.packageKey ?? generatePackageKey();
  const requirements = requirementsOf(pkg.manifest);
  return {
    package: pkg,
    packageKey,
    encrypted: encryptPackage(plaintext, packageKey),
    contentHash: contentHashOf(derivePackageKeys(packageKey).contentKey, plaintext),
    requirements,
    requirementsHash: hashRequirements(requirements),
    sharedBlocks: shared.flatMap(({ blocks }) => blocks),
  };
}
