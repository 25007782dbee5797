/** What a list of rewards says of one account, as the contract's `claim` takes it. */
export type Reward = {
  readonly account: `0x${string}`;
  /** All that it ever earned, base units. Zero if it isn't in the list. */
  readonly amount: bigint;
  readonly proof: readonly `0x${string}`[];
  /** The same for everybody: what the contract has to have. */
  readonly root: `0x${string}`;
};

/**
 * Finds one's amount and proof in the list that the program `reward-root` was given. It runs this very program, so root
 * and proof fit.
 *
 * @param list - Text of the table.
 * @param account - Address of who claims.
 * @param args - Settings that the job had: `args` of its manifest.
 * @throws Error naming the line, if the program refuses the list.
 */
export async function rewardOf(list: string, account: string, args: readonly string[] = []): Promise<Reward> {
  // The previous list doesn't change the root, and isn't at hand.
  const settings = [...args.filter((arg) => !/^(previous|for)=/.test(arg)), `for=${account}`];
  try {
    return runOn(await import("./generated/run-reward-root-1.1.ts"), list, settings);
  } catch (refusal) {
    // People can still claim by a root of version 1.0, which took lists that are refused today.
    const first = await import("./generated/run-reward-root-1.0.ts");
    try {
      return runOn(first, list, settings);
    } catch {
      throw refusal;
    }
  }
}

type RewardRoot = { readonly run: (quorate: object, console: object) => unknown };

function runOn({ run }: RewardRoot, list: string, args: readonly string[]): Reward {
  let message = "";
  const quorate = {
    args,
    files: { names: () => ["the list"], text: () => list.replace(/^\uFEFF/, "") },
    exit: () => {
      throw new Error(message);
    },
  };
  const found = run(quorate, { log: (text: string) => (message = text) });
  const { amount, ...reward } = JSON.parse(String(found)) as Reward & { readonly amount: string };
  return { ...reward, amount: BigInt(amount) };
}
