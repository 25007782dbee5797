import type { Call } from "../engine.ts";

type GetBuiltin = (name: string) => object;

/** Gives file handles `readLines`, once a program asks for `fs`. */
export function withReadLines(getBuiltin: GetBuiltin): GetBuiltin {
  let isAdded = false;

  function add(): void {
    const { promises } = getBuiltin("fs") as typeof import("node:fs");
    const open = promises.open as Call;
    promises.open = async (...values) => {
      const handle = (await open(...values)) as Awaited<ReturnType<typeof promises.open>>;
      handle.readLines = (options) => {
        const { createInterface } = getBuiltin("readline") as typeof import("node:readline");
        return createInterface({ input: handle.createReadStream(options), crlfDelay: Infinity });
      };
      return handle;
    };
  }

  return (name) => {
    if (!isAdded && /^(node:)?fs\b/.test(name)) {
      isAdded = true;
      add();
    }
    return getBuiltin(name);
  };
}
