import type { ReadyDescription } from "../ready-description.ts";
import { amountOptions } from "./shared.ts";

export const tender: ReadyDescription = {
  name: "tender",
  version: "1.0",
  title: "Tender",
  about:
    "Ranks bids by price, quality and whatever else you published, with the weights you published. Everybody who made a bid can check the points. The marks for quality are still given by people.",
  columns: [
    { name: "bidder", holds: "name", about: "Who made the bid." },
    {
      name: "price",
      holds: "number",
      about: "And a column for each name in the weights. Columns that have no weight don't count.",
      isOptional: true,
    },
  ],
  options: [
    {
      name: "weights",
      holds: "columns",
      about:
        "For each criterion, write its column, its points, and what earns full points: lowest, highest, or a scale such as of 100. Put commas between criteria.",
    },
    ...amountOptions,
  ],
  example: {
    file: "bids.csv",
    text: "bidder,price,quality\nHarbor Works,120000,75\nNorth Pier,100000,80\nStone & Sons,110000,90\n",
    options: { weights: "price 60 lowest, quality 40 of 100" },
  },
};
