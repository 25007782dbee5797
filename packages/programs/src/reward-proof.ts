/** One account's entry in a rewards list, as the contract's `claim` takes it. */
export type Reward = {
  readonly account: `0x${string}`;
  /** With `tree=uniswap`, the index in its leaf. Missing if it isn't in the list. */
  readonly index?: number;
  /** The account's amount in base units, with what it has already claimed. Zero if it isn't in the list. */
  readonly amount: bigint;
  readonly proof: readonly `0x${string}`[];
  /** The Merkle root, which must match the contract's. */
  readonly root: `0x${string}`;
};

/**
 * Finds an account's amount and Merkle proof in the input of `reward-root`. It runs that same program, so the root and
 * proof match.
 *
 * @param list The table's text.
 * @param args The `args` of the job's manifest.
 * @throws Error naming the line, if the program rejects the list.
 */
export async function rewardOf(list: string, account: string, args: readonly string[] = []): Promise<Reward> {
  // To the program, other text can mean every account, or none.
  if (!/0x/i.test(account)) throw new Error(`"${account}" isn't an address. Write 0x and 40 hex digits.`);

  // The previous list doesn't affect the root, and isn't available here.
  const settings = [...args.filter((arg) => !/^(previous|for)=/.test(arg)), `for=${account}`];
  try {
    return runOn(await import("./generated/run-reward-root-1.3.ts"), list, settings);
  } catch (refusal) {
    // Roots from version 1.0 are still claimable, and it accepted lists that are now rejected.
    const first = await import("./generated/run-reward-root-1.0.ts");
    try {
      return runOn(first, list, settings);
    } catch {
      throw refusal;
    }
  }
}

/**
 * Like {@link rewardOf}, for the input of `holder-rewards`.
 *
 * @param transfers The table's text.
 * @throws Error naming the line, if the program rejects the table.
 */
export async function getHolderReward(transfers: string, account: string, args: readonly string[]): Promise<Reward> {
  const settings = [...args.filter((arg) => !arg.startsWith("for=")), `for=${account}`];
  return runOn(await import("./generated/run-holder-rewards-1.0.ts"), transfers, settings);
}

type RewardRoot = { readonly run: (quorate: object, console: object) => unknown };

function runOn({ run }: RewardRoot, list: string, args: readonly string[]): Reward {
  let message = "";
  const quorate = {
    args,
    files: {
      names: () => ["the list"],
      text: () => list.replace(/^\uFEFF/, ""),
      bytes: () => new TextEncoder().encode(list),
    },
    exit: () => {
      throw new Error(message);
    },
  };
  const found = run(quorate, { log: (text: string) => (message = text) });
  const { amount, ...reward } = JSON.parse(String(found)) as Reward & { readonly amount: string };
  return { ...reward, amount: BigInt(amount) };
}
