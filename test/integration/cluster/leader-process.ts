// A service with a standby, a health port and workers. It commits each line of its input, and prints what happens.
import { writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { connectWorkers, readLink, whileLeading } from "@quorate/cluster/internal";
import { silentLogger, untilAborted } from "@quorate/core/internal";
import { createMetrics, runService } from "@quorate/service/internal";

const [path = "", port] = process.argv.slice(2);
const health = { port: Number(port), info: { name: "test" } };
const say = (line: string): void => void writeSync(1, `${line}\n`);
const logger = { ...silentLogger, info: say, error: say };
const input = createInterface(process.stdin);

async function main(signal: AbortSignal): Promise<void> {
  const workers = await connectWorkers({ url: readLink(path)?.url ?? "", logger }, signal);
  await whileLeading(path, { signal, logger, health }, async (folder, term, startHealth) => {
    const db = folder.open("state.db", { migrations: ["CREATE TABLE note (text TEXT)"] });
    await startHealth({ ...health, metrics: createMetrics(), ready: { work: () => ({ ok: true }) } });
    const commit = (text: string): void => {
      say(`committing ${text}`);
      try {
        db.prepare("INSERT INTO note VALUES (?)").run(text);
        say(`committed ${text}`);
      } catch (error) {
        say(`${(error as { code: string }).code} ${text}`);
      }
    };
    input.on("line", commit);
    say(
      `has [${db
        .prepare("SELECT text FROM note")
        .all()
        .map(({ text }) => text)}]`,
    );
    await untilAborted(term);
    input.off("line", commit);
  }).finally(() => workers.close());
}

process.exitCode = await runService(main, { exit: process.exit, deadlineMs: 60_000 });
// Nothing else may keep the process alive.
process.stdin.destroy();
