import { toBase64Url } from "@quorate/core/internal";
import { type Content, isUtf8, type Project } from "@quorate/sandbox/internal/project";

/** A package that the project imports, and that isn't installed. */
export type MissingDependency = { readonly imported: string; readonly message: string };

/** A project's code, in either language. */
export type Collected = {
  readonly project: Project;
  /** The project's own files that are in it, on this computer. */
  readonly code: ReadonlySet<string>;
  /** Such as `ethers 5.6.9`. */
  readonly dependencies: readonly string[];
  /** Those that it declares. */
  readonly missing: readonly MissingDependency[];
  /** Any other may be optional, so these only explain a failure. */
  readonly notFound: readonly MissingDependency[];
  /** What runs it on this computer. */
  readonly command: string;
  readonly warnings: readonly string[];
  /** Where the dependencies are on this computer, by their folder in the sandbox. */
  readonly mounts: ReadonlyMap<string, string>;
  /** The data files that belong to a dependency, by the path in the project at which it looks for them. */
  readonly dataCopies?: ReadonlyMap<string, string>;
  /** The script and its ABI helper by their names in a package, if they're all of the code and can run as files. */
  readonly oneFile?: ReadonlyMap<string, Uint8Array> | undefined;
  /** Which of numpy and pandas its own code uses. */
  readonly libraries?: readonly string[];
  /** Whether it needs the larger Python. */
  readonly needsPandas?: boolean;
  /** Whether it runs as a package's module only because of an `__init__.py`. */
  readonly mayBeScript?: boolean;
  /** What the virtual environment has, by normalized name. */
  readonly installedVersions?: ReadonlyMap<string, string>;
  /** The packages there that aren't sent, and that the code may load as plugins. */
  readonly plugins?: readonly string[];
  /** Returns the file that Node loads for a specifier, here and in the sandbox. */
  readonly resolve?: (importer: string, kind: "import" | "require", specifier: string) => Resolved | undefined;
};

type Resolved = { readonly path: string; readonly sandboxPath: string | undefined };

/** Ends each warning of something that the sandbox lacks. */
export const MAY_DIFFER = "The result may differ from a run in the project's folder.";

export const JAVASCRIPT: RegExp = /\.([cm]?[jt]s|tsx)$/;
/** These steer imports, so they count as code. */
export const CONFIG_FILE: RegExp = /^(package|[jt]sconfig.*)\.json$/;

/** Files that only run on one kind of computer. */
export const COMPILED: RegExp = /\.(node|so(\.\d+)*|pyd|dylib|dll|a|lib|exe|pyc)$/;

/** @param isOwn People read the project's own files in a certificate, so those keep their lines. */
export function toContent(content: Uint8Array | string, isOwn: boolean): Content {
  if (typeof content !== "string" && !isUtf8(content)) return { base64: toBase64(content) };

  const text = typeof content === "string" ? content : new TextDecoder("utf-8", { ignoreBOM: true }).decode(content);
  return isOwn ? text.split("\n") : text;
}

function toBase64(bytes: Uint8Array): string {
  const letters = toBase64Url(bytes).replaceAll("-", "+").replaceAll("_", "/");
  return letters.padEnd(4 * Math.ceil(letters.length / 4), "=");
}

/** By code unit, so that no locale changes a hash. */
export function byPath(one: { readonly path: string }, other: { readonly path: string }): number {
  return one.path < other.path ? -1 : 1;
}
