import { FileContent } from "../content.ts";
import { Errno } from "./abi.ts";

/** A file in the virtual file system. */
export type File = {
  readonly kind: "file";
  readonly inode: bigint;
  readonly content: FileContent;
  /** Its name in the package, if it came from there. */
  readonly packageName: string | undefined;
  /** Whether the program created or changed it. */
  isWritten: boolean;
  /** Reference count: its name plus its open descriptors. */
  uses: number;
  /** The bytes of memory charged for it. */
  counted: number;
};

/** A directory in the virtual file system. */
export type Directory = {
  readonly kind: "directory";
  readonly inode: bigint;
  /** Undefined for the root and for a removed directory. */
  parent: Directory | undefined;
  readonly entries: Map<string, Node>;
  /** The cached listing: `.`, `..`, then the entries by name. Cleared on a change. */
  listing: Listing | undefined;
  /** Exists for programs that expect it, but isn't listed until the program creates it. */
  isHidden: boolean;
  counted: number;
};

/** A file or folder. */
export type Node = File | Directory;

/** A snapshot of a directory's entries. */
export type Listing = readonly { readonly name: Uint8Array; readonly node: Node }[];

/** A name in a directory, which may not exist yet. */
export type Location = {
  readonly folder: Directory;
  readonly name: string;
  /** Whether the path ends in `/`. */
  readonly isFolder: boolean;
};

/** Maximum path length. */
export const MAX_PATH_BYTES = 4_096;

const encoder = new TextEncoder();

/**
 * Builds the tree from `/`-separated file names. Inode numbers follow the sorted names, so they're deterministic.
 *
 * @param hidden Unlisted directories to add, unless the package has files with these names.
 */
export function buildTree(
  files: ReadonlyMap<string, Uint8Array>,
  hidden: readonly string[],
): { readonly root: Directory; readonly nextInode: bigint } {
  let inode = 1n;
  const directories: Directory[] = [];
  const add = (parent: Directory | undefined, name: string): Directory => {
    const made = makeDirectory(parent, inode++);
    parent?.entries.set(name, made);
    directories.push(made);
    return made;
  };
  const root = add(undefined, "");
  for (const name of [...files.keys()].sort()) {
    const parts = name.split("/");
    const last = parts.pop() as string;
    let directory = root;
    for (const part of parts) {
      const next = directory.entries.get(part);
      directory = next?.kind === "directory" ? next : add(directory, part);
    }
    directory.entries.set(last, makeFile(inode++, files.get(name), name));
  }
  for (const directory of directories) directory.listing = list(directory);
  for (const name of hidden) if (!root.entries.has(name)) add(root, name).isHidden = true;
  return { root, nextInode: inode };
}

/** Creates a file with one link. */
export function makeFile(inode: bigint, bytes: Uint8Array = new Uint8Array(0), packageName?: string): File {
  return { kind: "file", inode, content: new FileContent(bytes), packageName, isWritten: false, uses: 1, counted: 0 };
}

/** Creates an empty directory. */
export function makeDirectory(parent: Directory | undefined, inode: bigint): Directory {
  return {
    kind: "directory",
    inode,
    parent,
    entries: new Map(),
    listing: undefined,
    isHidden: false,
    counted: 0,
  };
}

/** Lists a directory's entries in a deterministic order. */
export function list(directory: Directory): Listing {
  const seen = [...directory.entries].filter(([, node]) => node.kind === "file" || !node.isHidden);
  const sorted = seen.sort(([a], [b]) => (a < b ? -1 : 1));
  const named: readonly (readonly [string, Node])[] = [[".", directory], ["..", directory], ...sorted];
  return named.map(([name, node]) => ({ name: encoder.encode(name), node }));
}

/**
 * The result of a path lookup. On success, it has the node and, except for the starting directory, its location. On
 * failure, it has an error number, and the location if only the last segment is missing.
 */
export type Lookup =
  | { readonly node: Node; readonly place: Location | undefined }
  | { readonly errno: number; readonly place: Location | undefined };

/** Resolves a path under a directory. Neither an absolute path nor `..` can escape that directory. */
export function lookUp(start: Node, path: Uint8Array): Lookup {
  const refuse = (errno: number, place?: Location): Lookup => ({ errno, place });
  if (path.length > MAX_PATH_BYTES) return refuse(Errno.NameTooLong);
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(path);
  } catch (error) {
    // The decoder's error for invalid UTF-8. Any other, such as a stack overflow, is host-specific.
    if (!(error instanceof TypeError)) throw error;
    return refuse(Errno.IllegalBytes);
  }
  if (text === "") return refuse(Errno.NoEntry);
  if (text.includes("\0")) return refuse(Errno.Invalid);
  if (text.startsWith("/")) return refuse(Errno.NotCapable);
  const isFolder = text.endsWith("/");
  const trail: { readonly node: Node; readonly place: Location | undefined }[] = [{ node: start, place: undefined }];
  const parts = text.split("/");
  const lastNamed = parts.findLastIndex((part) => part !== "");
  for (const [index, part] of parts.entries()) {
    const here = trail.at(-1)?.node as Node;
    // `file/` and `file/.` name a directory that doesn't exist.
    if (here.kind !== "directory") return refuse(Errno.NotDirectory);
    if (part === "" || part === ".") continue;
    if (part === "..") {
      trail.pop();
      if (trail.length === 0) return refuse(Errno.NotCapable);
      continue;
    }
    const place = { folder: here, name: part, isFolder };
    const node = here.entries.get(part);
    if (node === undefined) return refuse(Errno.NoEntry, index === lastNamed ? place : undefined);
    trail.push({ node, place });
  }
  return trail.at(-1) as { readonly node: Node; readonly place: Location | undefined };
}
