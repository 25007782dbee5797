// `npm run bench -- abuse`: how a server and its machine serve other clients during a resource exhaustion attack.

import { bundledSandbox } from "../scripts/lib/programs.ts";
import { runAbuseScenarios } from "../test/integration/abuse/ways.ts";
import { BOUNDS, runHostilePrograms } from "./lib/hostile-programs.ts";
import { isSmoke, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- abuse [--calls 20] [--only <text>] [--json]

Tries every known way to use up a relay, a data provider or a health port on loopback, and tells how many of the honest
calls beside it are served. At least 95 % must be.
Then runs hostile programs in the providers' sandbox. None may escape, take 64 MiB more than its memory, end 250 ms after
its time, or keep the process that runs it from other work for 100 ms.

  --only   programs whose name holds this text, and no servers; "" for all`;

const { calls, only, json } = readBenchOptions(USAGE, {
  calls: { type: "string", default: "20" },
  only: { type: "string" },
  json: { type: "boolean" },
});
// A smoke run leaves the servers to test/integration/abuse, which makes the same call. Their figure is a rate.
const ways =
  only === undefined && !isSmoke
    ? await runAbuseScenarios(Number(calls), (name, percent) =>
        console.log(`${String(percent).padStart(4)} %  ${name}`),
      )
    : {};
const honestServedPercentMin = Math.min(100, ...Object.values(ways));
const programs = await runHostilePrograms(await bundledSandbox(), only ?? "", console.log);
console.log(json ? JSON.stringify({ abuse: { ways, honestServedPercentMin, programs } }) : programs);
const isOverBounds = (Object.keys(BOUNDS) as (keyof typeof BOUNDS)[]).some((name) => programs[name] > BOUNDS[name]);
const isBroken = isSmoke ? programs.count === 0 : isOverBounds;
if (honestServedPercentMin < 95 || programs.escapes > 0 || isBroken) process.exitCode = 1;
