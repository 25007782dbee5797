/** Runs a relay and the test beacon as a separate process. Arguments: its JSON settings file, and the chain's URL. */
import { readFileSync } from "node:fs";
import { untilAborted } from "@quorate/core/internal";
import { parseRelayConfig, startRelay } from "@quorate/relay/internal";
import { confirmAgents } from "@quorate/sdk/internal";
import { isPaidResult } from "@quorate/sdk/internal/links";
import { createLogger, runService } from "@quorate/service/internal";
import { createPublicClient, http } from "viem";
import { serveTestBeacon } from "./beacon.ts";

const config = parseRelayConfig(JSON.parse(readFileSync(process.argv[2] as string, "utf8")));
const chain = createPublicClient({ transport: http(process.argv[3]) });
const getTime = async (): Promise<number> => Number((await chain.getBlock()).timestamp);
process.exitCode = await runService(
  async (signal) => {
    const relay = await startRelay({
      ...config,
      isPaidResult: (block) => isPaidResult(chain, config.markets, block),
      confirmAgent: async (profile, market) =>
        (await confirmAgents({ ...market, public: chain }, [profile])).length > 0,
      middleware: (next) => serveTestBeacon(getTime, next),
      logger: createLogger({ level: "info", stream: process.stdout }),
    });
    console.log(`listening ${relay.url}`);
    await untilAborted(signal);
    await relay.close();
  },
  { logger: createLogger({ level: "info", stream: process.stdout }), exit: (code) => process.exit(code) },
);
