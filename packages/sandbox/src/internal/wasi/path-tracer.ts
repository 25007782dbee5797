import type { TraceEvent } from "../trace.ts";
import type { Descriptor, DescriptorTable } from "./descriptors.ts";
import { MAX_PATH_BYTES } from "./files.ts";
import type { Guest } from "./guest.ts";

/** A descriptor, and the address and length of a path below it. */
type PathArguments = [fd: number, path: number, length: number];

/** The launcher's own lookups. */
const QUIET = "/.quorate/";

/** Reports a program's paths, after the call has looked them up. It costs no fuel. */
export class PathTracer {
  readonly #guest: Guest;
  readonly #descriptors: DescriptorTable;
  readonly #onTrace: (event: string) => void;
  readonly #folders = new WeakMap<Descriptor, string>();
  #hasLaunched: boolean;

  /** @param hasLauncher Whether the program's own lookups only begin once a launcher has run. */
  constructor(guest: Guest, descriptors: DescriptorTable, onTrace: (event: string) => void, hasLauncher: boolean) {
    this.#hasLaunched = !hasLauncher;
    this.#guest = guest;
    this.#descriptors = descriptors;
    this.#onTrace = onTrace;
  }

  report(kind: "missed" | "listed" | "created", ...given: PathArguments): void {
    this.#send([kind, this.#read(...given)]);
  }

  /** For a path that can't be created. */
  reportMissingFolder(...given: PathArguments): void {
    this.#send(["missed", `${this.#read(...given)}/..`]);
  }

  rememberFolder(opened: number, ...given: PathArguments): void {
    this.#folders.set(this.#descriptors.get(opened), this.#read(...given).slice(0, MAX_PATH_BYTES));
  }

  reportListing(fd: number): void {
    this.#send(["listed", this.#findFolder(fd)]);
  }

  #send(event: TraceEvent & { readonly 1: string }): void {
    // Until the launcher makes its folder, only the interpreter has looked around.
    if (!this.#hasLaunched) this.#hasLaunched = `${event[1]}/` === QUIET;
    else if (!event[1].startsWith(QUIET)) this.#onTrace(JSON.stringify(event));
  }

  #findFolder(fd: number): string {
    const descriptor = this.#descriptors.getDirectory(fd);
    return this.#folders.get(descriptor) ?? new TextDecoder().decode(descriptor.preopened);
  }

  #read(fd: number, path: number, length: number): string {
    const name = new TextDecoder().decode(this.#guest.bytes(path, length).subarray(0, MAX_PATH_BYTES));
    return `${this.#findFolder(fd).replace(/\/$/, "")}/${name}`;
  }
}
