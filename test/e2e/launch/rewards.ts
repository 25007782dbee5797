// The rewards template with its default providers: the four founders of a launched market.
import assert from "node:assert/strict";
import type { Address } from "viem";
import type { Scope } from "../presets/chain.ts";
import { claimInBrowser } from "../rewards/claim.ts";
import { createTreasury, DOLLAR } from "../rewards/treasury.ts";
import { find, type Launched } from "./play.ts";

/** The agents would refuse a chain whose clock is moved, so this passes in real time. */
const OBJECTION_TIME = 180;

/**
 * A correct root survives an objection, which takes the two providers that the first job left.
 *
 * @returns A member's claim on the second server, which waits for the end of the objection period.
 */
export async function proposeRewards(scope: Scope, launched: Launched): Promise<() => Promise<void>> {
  const { user, chain, getParty, secondLink } = launched;
  const { home, env, run: runAsLender } = getParty("Lender");
  const { market, token } = JSON.parse(await runAsLender("quorate network export"));
  const settings = { network: "optimism-sepolia", objectionDays: OBJECTION_TIME / 86_400 };
  const treasury = await createTreasury(scope, user, { rpc: chain.anvil.url, market, token, home, env }, settings);
  const start = () => treasury.run("npm start", { key: treasury.operator.key });

  const member = await treasury.createKey();
  treasury.saveList("2027-01.csv", new Map([[member.address, 12n * DOLLAR]]));
  const agreement = await start();
  assert.match(agreement, /Any 2 of the 4 providers .* An objection needs all of the others/);
  await treasury.safe.execute(treasury.findBatch(agreement));

  const link = find(/(?<=Members' link: )\S+/, await start());
  await treasury.object(find(/(?<=to the distributor )0x\w{40}/, agreement) as Address, 50n * DOLLAR);
  assert.match(await start(), /The proposed root was confirmed.*Collected 50 /s);

  return async () => {
    await claimInBrowser(treasury, new URL(`/${new URL(link).hash}`, secondLink).href, member.key, "rewards-launched");
    assert.equal(await treasury.balanceOf(member.address), 12n * DOLLAR);
  };
}
