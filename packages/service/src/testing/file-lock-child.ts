// Uses a lock as another process would: `<kind> hold <path>` until it's killed, or `<kind> count <path> <rounds>`.
import { readFileSync, writeFileSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";
import { type FileLock, lockFile } from "@quorate/core/internal/node";
import { lockState } from "../database/open.ts";

const [kind, task, path = "", rounds] = process.argv.slice(2);
if (kind === "without-sqlite") process.getBuiltinModule = (() => undefined) as never;

async function acquire(): Promise<FileLock> {
  for (;;) {
    try {
      return kind === "released" ? lockState(path) : lockFile(path);
    } catch (error) {
      if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
      await setImmediate();
    }
  }
}

if (task === "hold") {
  const lock = await acquire();
  process.stdin.resume().on("end", () => lock.close());
  console.log("held");
} else {
  for (let round = 0; round < Number(rounds); round++) {
    const lock = await acquire();
    const count = Number(readFileSync(path, "utf8"));
    await setImmediate();
    writeFileSync(path, String(count + 1));
    lock.close({ remove: true });
  }
}
