import { Errno } from "./abi.ts";

/** Ends a WASI call with an error number. It never escapes the host. */
export class CallFailed extends Error {
  readonly errno: number;

  constructor(errno: number) {
    super(`error ${errno}`);
    this.errno = errno;
  }
}

/** Preallocated, since capturing a stack trace costs more than most calls. */
const failures = new Map(Object.values(Errno).map((errno) => [errno as number, new CallFailed(errno)]));

/** Fails the current call. */
export function fail(errno: number): never {
  throw failures.get(errno) as CallFailed;
}
