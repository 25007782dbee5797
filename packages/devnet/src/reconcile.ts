// Reconciles a market's token balance with what it owes.
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { type Address, type Hex, termsOf } from "@quorate/core/internal";
import { getJobEscrow } from "@quorate/sdk/internal/jobs";
import { erc20Abi, getAddress, type Log, type PublicClient, parseEventLogs } from "viem";

/** A job market or query market, and the token to reconcile. */
type Ledger = {
  readonly market: Address;
  readonly token: Address;
  /** The market's deployment block. */
  readonly fromBlock: number;
};

/** What the market has no view for, rebuilt from its events. */
type History = {
  /** Everyone who may have a balance. */
  readonly owners: ReadonlySet<Address>;
  readonly escrowed: bigint;
  readonly quarantined: bigint;
};

const sum = (amounts: Iterable<bigint>): bigint => [...amounts].reduce((total, amount) => total + amount, 0n);

/**
 * Returns the market's token balance minus its accounts, escrow, quarantined bonds and burned bonds, in base units.
 * That's positive if funds were lost in the market, and negative if it owes more than it has.
 */
export async function reconcileMarket(client: PublicClient, { market, token, fromBlock }: Ledger): Promise<bigint> {
  // Payments continue meanwhile, so everything is read at one block.
  const blockNumber = await client.getBlockNumber({ cacheTime: 0 });
  const logs = await client.getLogs({ address: market, fromBlock: BigInt(fromBlock), toBlock: blockNumber });
  const { owners, escrowed, quarantined } = replayEvents(logs, getAddress(token));

  // Both markets have these views.
  const ledger = { address: market, abi: jobMarketAbi, blockNumber };
  const burned = await client.readContract({ ...ledger, functionName: "burnt", args: [token] });
  const accounts = await Promise.all(
    [...owners].map((owner) => client.readContract({ ...ledger, functionName: "accountOf", args: [token, owner] })),
  );
  const owed = sum(accounts.map(([free, locked]) => free + locked));

  const erc20 = { address: token, abi: erc20Abi, blockNumber };
  const balance = await client.readContract({ ...erc20, functionName: "balanceOf", args: [market] });
  return balance - owed - escrowed - quarantined - burned;
}

function replayEvents(logs: Log[], token: Address): History {
  const owners = new Set<Address>();
  const escrows = new Map<Hex, bigint>();
  let quarantined = 0n;

  // Requesters and askers can only get back what was already theirs, so they add no owner.
  for (const { eventName, args } of parseEventLogs({ abi: [...jobMarketAbi, ...queryMarketAbi], logs })) {
    switch (eventName) {
      case "Deposited":
        owners.add(args.account);
        break;

      case "JobOpened": {
        const terms = termsOf(args.request, args.spares, args.places);
        for (const { provider } of terms.places) owners.add(provider);
        if (terms.token === token) escrows.set(args.jobId, getJobEscrow({ terms }));
        break;
      }
      case "JobSettled":
        owners.add(args.carrier);
        escrows.delete(args.jobId);
        break;

      case "BondQuarantined":
        if (args.token === token) quarantined += args.amount;
        break;
      case "QuarantineClaimed":
        if (args.token === token) quarantined -= args.amount;
        break;

      case "QuestionAsked":
        owners.add(args.provider);
        if (args.quote.token === token) escrows.set(args.id, args.quote.price);
        break;
      case "QuestionAnswered":
      case "QuestionExpired":
        escrows.delete(args.id);
        break;
    }
  }

  return { owners, escrowed: sum(escrows.values()), quarantined };
}
