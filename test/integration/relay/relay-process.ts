import { startRelay } from "@quorate/relay";

// A relay in a child process. Takes JSON settings as its first argument, and prints its URL on the first line.
const [settings] = process.argv.slice(2);
const relay = await startRelay(JSON.parse(settings ?? "{}"));
process.once("SIGTERM", () => void relay.close());
process.stdout.write(`${relay.url}\n`);
