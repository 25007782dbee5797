// `npm run bench -- relays`: one and three relay processes on one distant PostgreSQL.
import { cpus } from "node:os";
import { resolve } from "node:path";
import { startPostgres } from "@quorate/testkit";
import { root } from "../scripts/lib/workspace.ts";
import { requirePrograms } from "../scripts/test/requirements.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";
import { measureRelays, signMessages } from "./lib/relays.ts";

const USAGE = `usage: npm run bench -- relays [--checkout DIR] [--messages 4000] [--delay 5] [--json]

Posts the same messages to one relay process, then to three, on one PostgreSQL. Each round trip to it takes --delay
milliseconds longer. After a warm-up, it measures two loads. Then it kills three processes under load, and reads back
everything that was acknowledged. It needs Linux.

  messagesPerSecond   with 96 clients in all, for one and three processes
  coresBusy           how many of the machine's cores were busy meanwhile, including the clients and PostgreSQL
  cpuMsPerMessage     the processor time that the relays, PostgreSQL and the clients used
  light               the same with two clients per process, so that waiting is the limit
  --checkout DIR      runs the relay of another checkout, whose dependencies are installed`;

const options = readBenchOptions(USAGE, {
  checkout: { type: "string", default: root },
  messages: { type: "string", default: pickSize("4000", "24") },
  delay: { type: "string", default: "5" },
  json: { type: "boolean" },
});

requirePrograms("postgresql");
await using postgres = await startPostgres();
const setup = {
  url: postgres.url,
  checkout: resolve(options.checkout),
  delayMs: Number(options.delay),
  messages: await signMessages(Number(options.messages)),
};
const [one, three] = [await measureRelays(setup, 1), await measureRelays(setup, 3)];
const compare = (load: "heavy" | "light") => ({
  messagesPerSecond: [one[load].perSecond, three[load].perSecond],
  speedup3over1: Number((three[load].perSecond / one[load].perSecond).toFixed(2)),
  coresBusy: [one[load].coresBusy, three[load].coresBusy],
  cpuMsPerMessage: [one[load].cpuMsPerMessage, three[load].cpuMsPerMessage],
});
const figures = {
  ...compare("heavy"),
  lost: one.lost + three.lost,
  acknowledged: one.acknowledged + three.acknowledged,
  killed: one.killed + three.killed,
  cores: cpus().length,
  light: compare("light"),
};
console.log(options.json ? JSON.stringify({ relays: figures }) : figures);
if (figures.lost > 0 || figures.acknowledged === 0) process.exitCode = 1;
