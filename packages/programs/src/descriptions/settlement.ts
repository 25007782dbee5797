import type { ReadyDescription } from "../ready-description.ts";
import { amountOptions } from "./shared.ts";

export const settlement: ReadyDescription = {
  name: "settlement",
  version: "1.0",
  title: "Settlement from readings",
  about:
    "Works out what each meter has to pay, for power, water, heat or anything else that's counted. Give a price per unit, or a total that is shared by use. It trusts the readings: whoever took them can still be wrong.",
  columns: [
    { name: "meter", holds: "name", about: "Name or number of the meter." },
    { name: "reading", holds: "number", about: "What it showed. At least two lines for each meter, oldest first." },
  ],
  options: [
    {
      name: "price",
      holds: "number",
      about: "What one unit costs. Give this or the total.",
      otherwise: "the total is divided",
    },
    {
      name: "total",
      holds: "number",
      about: "What all pay together. Give this or the price.",
      otherwise: "each pays the price",
    },
    ...amountOptions,
  ],
  example: {
    file: "readings.csv",
    text: "meter,date,reading\nFlat 1,2027-01-01,1040\nFlat 2,2027-01-01,880.5\nFlat 1,2027-02-01,1150\nFlat 2,2027-02-01,925\n",
    options: { total: "61.80" },
  },
};
