import type { ReadyDescription } from "../ready-description.ts";
import { amountOptions } from "./shared.ts";

export const priceIndex: ReadyDescription = {
  name: "price-index",
  version: "1.0",
  title: "Price index",
  about:
    "Shows how the price of a basket changes over time, as for rents and contracts that follow an index. The first period is 100. You choose between the methods of Laspeyres, Paasche and Fisher.",
  columns: [
    { name: "period", holds: "period", about: "Month, year or day. The first one in the table is the base." },
    { name: "item", holds: "name", about: "The product or service. Each item needs a price in every period." },
    { name: "price", holds: "number", about: "Its price in that period." },
    {
      name: "quantity",
      holds: "number",
      about: "How much of it is in the basket. Without this column, one of each.",
      isOptional: true,
    },
  ],
  options: [
    {
      name: "method",
      about: "laspeyres (quantities of the first period), paasche (of each period) or fisher (between both).",
      otherwise: "laspeyres",
    },
    ...amountOptions,
  ],
  example: {
    file: "prices.csv",
    text: "period,item,price,quantity\n2026,Bread,3.20,100\n2026,Milk,1.10,200\n2027,Bread,3.50,90\n2027,Milk,1.05,220\n",
    options: {},
  },
};
