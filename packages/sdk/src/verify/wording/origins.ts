/** What a check says of the data's origin. Quoted lines come with their quotation marks. */
export type OriginWording = {
  held(block: number): string;
  fileHeld(file: string, block: number): string;
  events(
    table: Readonly<
      Record<"file" | "event" | "contract", string> & Record<"rows" | "chainId" | "fromBlock" | "block", number>
    >,
  ): string;
  calls(table: Readonly<Record<"file" | "call" | "contract", string> & Record<"rows" | "chainId", number>>): string;
  readonly fromCreation: string;
  readonly notFromCreation: string;
  lookAlikes(count: number): string;
  reverted(count: number): string;
  pinned(block: number, hash: string): string;
  readonly oneEndpoint: string;
  result(file: string, jobId: string): string;
  readonly checkThatJob: string;
  differs(block: number): string;
  lineChanged(file: string, line: number, given: string, held: string): string;
  lineMissing(file: string, line: number, held: string): string;
  lineAdded(file: string, line: number, given: string): string;
  notResult(file: string, jobId: string): string;
  readonly mismatches: Readonly<Record<"blockHash" | "undecodable" | "lookAlike", string>>;
  readonly malformed: string;
  readonly notRequired: string;
  readonly newer: string;
  readonly hidden: string;
  readonly offline: string;
  place(file: string, chainId: number, block: number): string;
  unchecked(place: string, obstacle: string): string;
  readonly obstacles: Readonly<
    Record<"archive" | "notFinal" | "noEndpoint" | "silent" | "disagree" | "tooLarge", string>
  >;
  readonly lateStart: string;
  readonly notTransfers: string;
  readonly bridgeEvents: string;
  readonly notFromChain: string;
  readonly earlyEnd: string;
  readonly balancesMatch: string;
  balanceDiffers(block: number, account: string, listed: string, reported: string): string;
  supplyDiffers(block: number, listed: string, reported: string): string;
  notCompared(obstacle: string): string;
  readonly noBalances: string;
  /** Replaces the general one when the data's origin was checked. */
  readonly disclaimer: string;
};

/** The English texts. */
export const originWording: OriginWording = {
  held: (block) => `The data is what the chain held at block ${block}.`,
  fileHeld: (file, block) => `The file ${file} is what the chain held at block ${block}.`,
  events: ({ file, rows, event, contract, chainId, fromBlock, block }) =>
    `The file ${file} lists every event ${event} of contract ${contract} on chain ${chainId}, from block ${fromBlock} to block ${block}: ${rows} in all.`,
  calls: ({ file, rows, call, contract, chainId }) =>
    `The file ${file} lists the answers of contract ${contract} on chain ${chainId} to ${call}, for arguments that the requester chose: ${rows} in all.`,
  fromCreation: "That range goes back to the contract's creation.",
  notFromCreation: "The contract may have earlier events, which aren't included.",
  lookAlikes: (count) => `Events with the same name but other indexed parameters are left out: ${count} in all.`,
  reverted: (count) => `The contract refused ${count} of these calls.`,
  pinned: (block, hash) => `Block ${block} is final, and its hash is ${hash}.`,
  oneEndpoint: "Only one RPC endpoint confirms this data.",
  result: (file, jobId) => `The file ${file} is the result that the market accepted for job ${jobId}.`,
  checkThatJob: "Only that job's own certificate can show how it was made.",
  differs: (block) => `The data differs from what the chain held at block ${block}.`,
  lineChanged: (file, line, given, held) => `Line ${line} of ${file} is ${given}, but the chain has ${held}.`,
  lineMissing: (file, line, held) => `The file ${file} ends before line ${line}, where the chain has ${held}.`,
  lineAdded: (file, line, given) => `Line ${line} of ${file} is ${given}, but the chain has no more lines.`,
  notResult: (file, jobId) => `The file ${file} isn't a result that the market accepted for job ${jobId}.`,
  mismatches: {
    blockHash: "That block has another hash on this chain.",
    undecodable: "The contract's data doesn't fit the signature, or there is no contract at that address.",
    lookAlike: "The contract's events of that name have other indexed parameters, as with an NFT instead of a token.",
  },
  malformed: "The job claims an origin for its data, but the claim is malformed or names a file that isn't there.",
  notRequired: "Not all of its data has the origin that you require.",
  newer: "This version of Quorate can't read the data's origin. Update, and try again.",
  hidden: "The certificate hides the data, so its origin can't be checked. Ask for one that shows everything.",
  offline: "The chain was not asked whether the data has the origin that the job claims.",
  place: (file, chainId, block) => `${file} (chain ${chainId}, block ${block})`,
  unchecked: (place, obstacle) => `The origin of ${place} wasn't checked. ${obstacle}`,
  obstacles: {
    archive: "An archive endpoint is needed, because yours don't keep data that old.",
    notFinal: "Your RPC endpoints don't report the block as final yet. Try again later.",
    noEndpoint: "None of your RPC endpoints is on that chain. Add one.",
    silent: "No RPC endpoint gave a complete answer. Try again, or use another one.",
    disagree: "Your RPC endpoints contradict each other, so one is incomplete or wrong. Use others.",
    tooLarge: "It takes too much data, time or requests. An endpoint that allows wider block ranges may help.",
  },
  lateStart:
    "The list may start after the token's first transfer, which leaves out holders. If it starts with the token's creation, an archive endpoint can confirm that.",
  notTransfers: "The list isn't of a token's standard Transfer events, so it may not give the holders' balances.",
  bridgeEvents:
    "Some of Polygon's RPC endpoints leave out bridge deposits from before its Madhugiri upgrade, so events may be missing, and honest endpoints may differ.",
  notFromChain: "Nothing ties this list of transfers to a token, so it could be made up.",
  earlyEnd: "The list ends before the block of an earlier round, so it may lack transfers for that round.",
  balancesMatch: "The token's total supply and a sample of balances match the list.",
  balanceDiffers: (block, account, listed, reported) =>
    `At block ${block}, the list gives ${account} a balance of ${listed}, but the token reports ${reported}.`,
  supplyDiffers: (block, listed, reported) =>
    `At block ${block}, the list gives the rewarded holders ${listed} in all, but by the token's total supply they have ${reported}.`,
  notCompared: (obstacle) => `The list wasn't compared with the token's balances. ${obstacle}`,
  noBalances: "The contract doesn't report its total supply or a balance.",
  disclaimer:
    "Whoever requested the job chose the data's origin and named its columns, so compare both with what was announced. This doesn't prove that the providers are independent of each other, or that this was the only job.",
};
