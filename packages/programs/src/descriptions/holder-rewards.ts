import type { ReadyDescription } from "../ready-description.ts";

const [nobody, first, second] = ["0", "1", "2"].map((digit) => `0x${digit.repeat(40)}`);

export const holderRewards: ReadyDescription = {
  name: "holder-rewards",
  version: "1.0",
  title: "Holder rewards",
  about:
    "Shares a total among a token's holders, in proportion to their balances. It reads all of the token's transfers, and returns the Merkle root by which a contract pays everybody.",
  columns: [
    { name: "block", holds: "integer", about: "The block of the transfer." },
    { name: "from", holds: "address", about: "The sender, or the zero address for new tokens." },
    { name: "to", holds: "address", about: "The receiver." },
    { name: "value", holds: "integer", about: "The amount, in base units." },
  ],
  options: [
    { name: "total", about: "The reward to share, as a whole number." },
    { name: "decimals", about: "Decimals of the reward token, if totals are in whole tokens.", otherwise: "0" },
    { name: "exclude", about: "Addresses that get nothing, separated by commas.", otherwise: "nobody" },
    { name: "earlier", about: "Earlier rounds to add, each as BLOCK:TOTAL, separated by commas.", otherwise: "none" },
    { name: "for", about: "An address: the result is its amount and proof in place of the root.", otherwise: "nobody" },
  ],
  example: {
    file: "transfers.csv",
    text: ["block,from,to,value", [1, nobody, first, 400], [2, first, second, 100], ""].join("\n"),
    options: { total: "1000", decimals: "6" },
  },
};
