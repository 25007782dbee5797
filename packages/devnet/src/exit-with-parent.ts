/** Preloaded into every actor. Stops it when its parent process dies, which Node's IPC channel reveals. */
import { enableCompileCache } from "node:module";

// A dozen actors run the same modules, so they share compiled code.
enableCompileCache();

if (process.channel) {
  process.channel.unref();
  // On Windows, sending the signal would kill this process without calling its listeners.
  process.once("disconnect", () => process.emit("SIGTERM", "SIGTERM") || process.kill(process.pid, "SIGTERM"));
}
