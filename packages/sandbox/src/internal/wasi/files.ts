import { FileContent } from "../content.ts";
import { Errno } from "./abi.ts";

/** A file of the program's tree. */
export type File = {
  readonly kind: "file";
  readonly inode: bigint;
  readonly content: FileContent;
  /** Whether the program made or changed it. */
  isWritten: boolean;
  /** Its name and its descriptors: without any it is gone. */
  uses: number;
  /** Memory that is counted for it, bytes. */
  counted: number;
};

/** A folder of the program's tree. */
export type Directory = {
  readonly kind: "directory";
  readonly inode: bigint;
  /** Folder that it lies in; undefined for the root, and once it is removed. */
  parent: Directory | undefined;
  readonly entries: Map<string, Node>;
  /** What reading the folder gives: `.`, `..`, then the entries by name; undefined after a change. */
  listing: Listing | undefined;
  /** Is there for programs that expect it, and not listed until the program makes it. */
  isHidden: boolean;
  counted: number;
};

/** A file or folder. */
export type Node = File | Directory;

/** Entries of a folder, as they were when it was read. */
export type Listing = readonly { readonly name: Uint8Array; readonly node: Node }[];

/** Where something is, or could be. */
export type Location = {
  readonly folder: Directory;
  readonly name: string;
  /** The path ends in `/`: it names a folder. */
  readonly isFolder: boolean;
};

/** Longest path, bytes. */
export const MAX_PATH_BYTES = 4_096;

const encoder = new TextEncoder();

/**
 * Builds the tree from file names with `/` between folders. Inode numbers follow the sorted names, so that they are
 * equal on every host.
 *
 * @param files Contents by name.
 * @param hidden Folders that the program finds without seeing them, unless it has files of these names.
 * @returns Its root, and the first inode number that is free.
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
    directory.entries.set(last, makeFile(inode++, files.get(name)));
  }
  for (const directory of directories) directory.listing = list(directory);
  for (const name of hidden) if (!root.entries.has(name)) add(root, name).isHidden = true;
  return { root, nextInode: inode };
}

/** A file with one name. */
export function makeFile(inode: bigint, bytes: Uint8Array = new Uint8Array(0)): File {
  return { kind: "file", inode, content: new FileContent(bytes), isWritten: false, uses: 1, counted: 0 };
}

/** An empty folder. */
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

/** Entries of a folder by name, equal on every host. */
export function list(directory: Directory): Listing {
  const seen = [...directory.entries].filter(([, node]) => node.kind === "file" || !node.isHidden);
  const sorted = seen.sort(([a], [b]) => (a < b ? -1 : 1));
  const named: readonly (readonly [string, Node])[] = [[".", directory], ["..", directory], ...sorted];
  return named.map(([name, node]) => ({ name: encoder.encode(name), node }));
}

/**
 * Outcome of looking a path up: the node with its place, unless it is the folder where the path starts; or an error
 * number, with the place if only the last part is missing.
 */
export type Lookup =
  | { readonly node: Node; readonly place: Location | undefined }
  | { readonly errno: number; readonly place: Location | undefined };

/**
 * Looks a path up below a folder. A path can never leave the folder that it starts from: neither an absolute path nor
 * `..` reaches anything above, whatever the tree holds.
 *
 * @param start Folder of the descriptor.
 * @param path Path as the program gave it.
 */
export function lookUp(start: Node, path: Uint8Array): Lookup {
  const refuse = (errno: number, place?: Location): Lookup => ({ errno, place });
  if (path.length > MAX_PATH_BYTES) return refuse(Errno.NameTooLong);
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(path);
  } catch (error) {
    // What the decoder says of bytes that are no UTF-8; anything else, such as the end of the stack, is the host's.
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
    // `file/` and `file/.` name a folder that is not there.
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
