// The long run of the differential model: random histories of calls, both markets against the model of
// test/differential.

import { runPart } from "../../scripts/verify/part.ts";
import { Differential } from "./driver/run.ts";

const FIRST_SEED = 20_261_122;
const SEEDS = 100;
/** Histories per seed. */
const HISTORIES = 100;

await runPart(import.meta.url, {
  about: `Compares ${SEEDS * HISTORIES} random histories of calls with the model of test/differential, ${HISTORIES} a seed, from ${FIRST_SEED} on. Needs a current build.`,
  least: { sequences: SEEDS * HISTORIES },
  pieces: () =>
    Array.from({ length: SEEDS }, (_, index) => ({
      name: String(FIRST_SEED + index),
      sources: ["test/differential", "packages/core/src"],
      run: async () => {
        const differential = await Differential.create();
        try {
          await differential.run(FIRST_SEED + index, HISTORIES);
        } finally {
          differential.chain.close();
        }
        return { sequences: HISTORIES, failed: 0 };
      },
    })),
});
