// One set-up at a time: two `npm ci` in one folder leave a tree that neither made.
import { createHash } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

/** macOS: `open` takes an exclusive `flock`. Node passes the flag on, but has no name for it. */
const O_EXLOCK = 0x20;
const POLL_MS = 100;

/**
 * Takes the lock of a folder, waiting for whoever has it. The kernel releases it when its process ends, however that ends.
 * @param {string} folder
 * @param {string} command what is locked for, shown to those who wait
 * @param {(line: string) => void} say
 * @returns {Promise<() => void>} gives the lock back
 */
export function acquireLock(folder, command, say) {
  const notice = `Waiting for "${command}" (pid ${process.pid}, since ${new Date().toISOString()}): it is setting up this folder.`;
  return (process.platform === "darwin" ? lockFile : lockSocket)(folder, notice, say);
}

/** On macOS, a locked file that holds the notice for those who wait. @type {typeof acquireLock} */
async function lockFile(folder, notice, say) {
  fs.mkdirSync(join(folder, ".cache"), { recursive: true });
  const file = join(folder, ".cache", "setup.lock");
  const { O_CREAT, O_NONBLOCK, O_RDWR } = fs.constants;
  for (let told = ""; ; await setTimeout(POLL_MS)) {
    try {
      const descriptor = fs.openSync(file, O_CREAT | O_RDWR | O_NONBLOCK | O_EXLOCK);
      fs.writeFileSync(file, notice);
      return () => {
        fs.ftruncateSync(descriptor);
        fs.closeSync(descriptor);
      };
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "EAGAIN") throw error;
    }
    const text = fs.readFileSync(file, "utf8");
    if (text !== "" && text !== told) say(text);
    told = text;
  }
}

/** On Linux, an abstract socket that sends the notice to those who wait. @type {typeof acquireLock} */
async function lockSocket(folder, notice, say) {
  const name = `\0quorate-setup-${createHash("sha256").update(folder).digest("hex")}`;
  const waiting = new Set();
  for (let told = ""; ; ) {
    const lock = createServer((socket) => {
      waiting.add(socket.on("error", () => {}));
      socket.write(notice);
    });
    try {
      await once(lock.listen(name), "listening");
      return () => {
        lock.close();
        for (const socket of waiting) socket.destroy();
      };
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "EADDRINUSE") throw error;
    }
    const owner = connect(name).on("data", (text) => {
      if (`${text}` !== told) say(`${text}`);
      told = `${text}`;
    });
    // An owner that has just ended refuses.
    await new Promise((resolve) => owner.on("error", () => {}).once("close", resolve));
  }
}
