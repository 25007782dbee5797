import { Errno } from "./abi.ts";
import { fail } from "./call-failed.ts";
import type { Directory, File, Listing } from "./files.ts";
import { unsigned } from "./guest.ts";
import type { FileTree } from "./tree.ts";

/** The first descriptor after the standard streams. */
export const FIRST_FREE_DESCRIPTOR = 3;
const MAX_DESCRIPTORS = 1_024;

/** An open file. */
export type FileDescriptor = {
  readonly kind: "file";
  readonly node: File;
  /** Byte position; any non-negative 64-bit integer. */
  position: bigint;
  readonly canWrite: boolean;
  /** Each write goes to the end. */
  appends: boolean;
};

/** An open file, directory or output stream. */
export type Descriptor =
  | FileDescriptor
  | {
      readonly kind: "directory";
      readonly node: Directory;
      /** The name of a preopened directory. */
      readonly preopened?: Uint8Array;
      /** A snapshot of the entries, since the program may remove some while it reads them. */
      listing?: Listing;
    }
  | { readonly kind: "output"; readonly write: (bytes: Uint8Array) => void };

/** Creates a descriptor at the start of a file. */
export function fileDescriptor(node: File, canWrite: boolean, appends: boolean): FileDescriptor {
  return { kind: "file", node, position: 0n, canWrite, appends };
}

/** The program's open descriptors. Getters fail the call if a descriptor is closed or of the wrong kind. */
export class DescriptorTable {
  readonly #tree: FileTree;
  readonly #descriptors = new Map<number, Descriptor>();
  #noneFreeBelow = FIRST_FREE_DESCRIPTOR;

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  set(fd: number, descriptor: Descriptor): void {
    this.#descriptors.set(fd, descriptor);
  }

  find(fd: number): Descriptor | undefined {
    return this.#descriptors.get(fd);
  }

  get(fd: number): Descriptor {
    const descriptor = this.#descriptors.get(unsigned(fd));
    if (descriptor === undefined) fail(Errno.BadFileDescriptor);
    return descriptor;
  }

  getFile(fd: number): FileDescriptor {
    const descriptor = this.get(fd);
    if (descriptor.kind === "directory") fail(Errno.IsDirectory);
    if (descriptor.kind === "output") fail(Errno.NotCapable);
    return descriptor;
  }

  getDirectory(fd: number): Extract<Descriptor, { kind: "directory" }> {
    const descriptor = this.get(fd);
    if (descriptor.kind !== "directory") fail(Errno.NotDirectory);
    return descriptor;
  }

  require(fd: number, errno: number, kind?: Descriptor["kind"]): number {
    const descriptor = this.get(fd);
    return kind === undefined || descriptor.kind === kind ? errno : Errno.NotCapable;
  }

  getWritable(fd: number): FileDescriptor {
    const descriptor = this.get(fd);
    if (descriptor.kind !== "file" || !descriptor.canWrite) fail(Errno.NotCapable);
    return descriptor;
  }

  close(fd: number): number {
    this.#closed(this.get(fd));
    this.#forget(unsigned(fd));
    return Errno.Success;
  }

  renumber(from: number, to: number): number {
    const descriptor = this.get(from);
    this.get(to);
    if (unsigned(from) === unsigned(to)) return Errno.Success;
    this.#closed(this.#descriptors.get(unsigned(to)));
    this.#descriptors.set(unsigned(to), descriptor);
    this.#forget(unsigned(from));
    return Errno.Success;
  }

  /** Returns the lowest unused descriptor number. */
  findFree(): number {
    while (this.#descriptors.has(this.#noneFreeBelow)) this.#noneFreeBelow += 1;
    return this.#noneFreeBelow < MAX_DESCRIPTORS ? this.#noneFreeBelow : fail(Errno.TooManyFiles);
  }

  #closed(descriptor: Descriptor | undefined): void {
    if (descriptor?.kind === "file") this.#tree.release(descriptor.node);
  }

  #forget(fd: number): void {
    this.#descriptors.delete(fd);
    if (fd >= FIRST_FREE_DESCRIPTOR) this.#noneFreeBelow = Math.min(this.#noneFreeBelow, fd);
  }
}
