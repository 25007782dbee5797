/**
 * The servers under load, in their own process. Takes relay settings by name as a JSON argument, and prints
 * {@link Servers} as one JSON line. Storage limits are small so that they're reached quickly; all others are the
 * defaults.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startRelay } from "@quorate/relay";
import { startHealthServer } from "@quorate/service/internal";
import { testDomain } from "@quorate/testkit";
import { defaultDomainLimits } from "../../../packages/domain/src/internal/config.ts";
import { createDomainApp, listen } from "../../../packages/domain/src/internal/serving/http.ts";
import { World } from "../../../packages/domain/src/testing/world.ts";

/** Where the servers are, and what a data provider's callers need. */
export type Servers = {
  readonly relays: Readonly<Record<string, string>>;
  readonly domain: string;
  readonly health: string;
  readonly dataset: string;
  /** A question with a good consent that is always refused. */
  readonly refused: unknown;
  /** A valid version of the same question. Repeating it returns the same quote. */
  readonly question: unknown;
};

const folder = mkdtempSync(join(tmpdir(), "quorate-abuse-"));
const relays: Record<string, string> = {};
for (const [name, settings] of Object.entries(JSON.parse(process.argv[2] ?? "{}") as Record<string, object>))
  relays[name] = (await startRelay({ dataDir: join(folder, name), markets: [testDomain], port: 0, ...settings })).url;

const limits = { ...defaultDomainLimits, openKeys: 500, openKeysPerSource: 50 };
const world = await World.start({ config: { limits } });
const { message: question } = await world.prepare();
const { message: refused } = await world.prepare({ root: 1n });
await world.domain.question(question);
// Other callers' open quotes.
world.state.db.exec(
  `WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 10000)
   INSERT INTO question (id, quote_id, query, encryption_key, sealed_hash, dataset_id, asker, verifier, quote, signature, status,
     expiry, token, bond)
   SELECT i, quote_id || i, query || '-' || i, encryption_key || i, sealed_hash, dataset_id, asker || i, verifier, quote, signature,
     status, expiry, token, '0' FROM question, n WHERE id = 1`,
);
const { domain } = world;
const config = { limits, trustProxy: 0, refusalMs: 1_000, listen: { host: "127.0.0.1", port: 0 } };
const app = createDomainApp({
  config,
  logger: { debug() {}, info() {}, warn() {}, error() {}, child: () => ({}) as never },
  info: () => domain.info(),
  key: (request, source) => domain.key(request, source),
  expireKey: (request) => domain.expireKey(request),
  question: (message) => domain.question(message),
  subject: (action, message) => domain.subject(action, message),
});
const chain = (): Promise<{ ok: boolean }> => new Promise((resolve) => setTimeout(resolve, 50, { ok: true }));
const servers: Servers = {
  relays,
  domain: (await listen(app, config)).url,
  health: (await startHealthServer({ port: 0, ready: { chain } })).url,
  dataset: world.dataset,
  refused,
  question,
};
// The parent process has exited.
process.stdin.resume().once("end", () => {
  world[Symbol.dispose]();
  rmSync(folder, { recursive: true, force: true });
  process.exit();
});
console.log(JSON.stringify(servers));
