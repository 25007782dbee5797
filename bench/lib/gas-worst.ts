// Worst-case settlements of the largest panels on Hardhat's in-process network: no provider has a standing or
// quarantine entry yet, and every reveal was stored in advance.
import { getMinQuorum, type Hex, Outcome, openingOf } from "@quorate/core/internal";
import { id } from "ethers";
import { mined, plain, TestMarket } from "../../test/integration/contracts/support/market.ts";

const PLACES = 16;
/** Per panel: its seats, and each position's vote (undefined if committed but never revealed). */
const PANELS: Readonly<Record<string, readonly [seats: number, vote: (place: number) => string | undefined]>> = {
  "settle 2 seats and 14 shadows, 14 at fault": [2, (place) => (place < 2 ? "answer" : `wrong ${place}`)],
  "settle 16 seats, 7 at fault": [16, (place) => (place < 9 ? "answer" : `wrong ${place}`)],
  "settle 16 seats, 15 late": [16, (place) => (place === 0 ? "answer" : undefined)],
  "settle 16 seats, all aligned": [16, () => "answer"],
};

/** Settlement gas per panel. */
export async function measureWorst(): Promise<Record<string, number>> {
  const gas: Record<string, number> = {};
  for (const [name, [seats, vote]] of Object.entries(PANELS)) {
    const market = await TestMarket.create();
    const contract = market.market.connect(market.carrier);
    const request = market.request({ seats, quorum: getMinQuorum(seats), shadows: PLACES - seats });
    let facts = await market.open(request);
    const { jobId } = facts;
    const terms = plain(facts.terms);
    const votes = facts.terms.places.map((_, place) =>
      market.vote(facts, place, Outcome.Ok, id(vote(place) ?? "never opened") as Hex),
    );
    const signing = votes.map((each, place) => market.carried(facts, place, market.commitment(each)));
    const carried = await Promise.all(signing);
    // Shadows first: revealing begins with the last seat.
    const order = [...carried.slice(seats), ...carried.slice(0, seats)];
    facts = await market.follow(facts, contract.commitBySig(jobId, terms, order));
    const openings = votes.flatMap((each, place) => (vote(place) === undefined ? [] : [plain(openingOf(place, each))]));
    let last = await mined(contract.reveal(jobId, terms, plain(facts.commitments), openings));
    if (openings.length < PLACES) {
      await market.rpc("evm_increaseTime", facts.terms.revealWindow + 1);
      last = await mined(contract.settle(jobId, terms));
    }
    gas[name] = Number(last.gasUsed);
  }
  return gas;
}
