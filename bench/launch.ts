// `npm run bench -- launch`: what it takes to follow "Launch a market".

import { requirePrograms } from "../scripts/test/requirements.ts";
import { playGuide } from "../test/e2e/launch/play.ts";
import { readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- launch [options]

  --json  one line of JSON last`;

const options = readBenchOptions(USAGE, { json: { type: "boolean" } });
requirePrograms("bubblewrap", "chromium-headless-shell", "caddy", "docker-compose");

const cleanups: (() => unknown)[] = [];
try {
  const launch = await playGuide({ after: (cleanup) => void cleanups.push(cleanup) });
  console.log(options.json ? JSON.stringify({ launch }) : launch);
  if (!launch.jobDelivered || !launch.queryVerified || launch.tokensLeftBehind > 0) process.exitCode = 1;
} finally {
  for (const cleanup of cleanups) await cleanup();
}
