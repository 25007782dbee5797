import { FatalError, type Package, programHashOf, RetryableError } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { Address } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { toFixedDraw } from "../../programs/to-fixed-draw.ts";
import { verifyDraw } from "../../verify/verify-draw.ts";
import { checkDraw, drawnByBlock } from "./check-draw.ts";

/**
 * Rejects a draw before anything is paid if its certificate would fail verification. Typed seeds and jobs that aren't
 * draws pass.
 *
 * @param client Needs no wallet.
 * @param pkg The final package, with its seed.
 * @param requester The account that will request the job.
 * @throws FatalError `DRAW_REFUSED`; RetryableError `NODE_REFUSED`, `NODE_UNREACHABLE`.
 */
export async function checkSeed(client: MarketClient, pkg: Package, requester: Address): Promise<void> {
  const { public: publicClient, chainId } = client;
  const { args, engine } = pkg.manifest;
  // Every ready program is a script, and an interpreter takes long to hash.
  const isScript = engine.name === "quickjs" && pkg.files.has(pkg.manifest.program);
  const program = isScript ? programOfHash(programHashOf(pkg)) : undefined;
  if (program?.options.some(({ comesLater }) => comesLater !== undefined) !== true) {
    const drawn = drawnByBlock(args);
    if (drawn !== undefined) await checkDraw(publicClient, { drawn, draw: toFixedDraw(pkg, []), requester, chainId });
    return;
  }
  const listHash = toFixedDraw(pkg, []).list;
  const { state, words } = await verifyDraw({ program, args, listHash, requester, chainId, client: publicClient });
  if (state === "refused") throw new FatalError("DRAW_REFUSED", `${words} Nothing was paid.`);
  if (state === "unknown") throw new RetryableError("NODE_REFUSED", `${words} Nothing was paid.`);
}
