import type { ReadyDescription } from "../ready-description.ts";
import { decimalOption } from "./shared.ts";

export const chart: ReadyDescription = {
  name: "chart",
  version: "1.0",
  title: "Bar chart",
  about: "One bar for each name. Lines of the same name are added up. Without amounts, it counts the lines.",
  columns: [
    { name: "name", holds: "name", about: "The label under the bar." },
    { name: "amount", holds: "number", about: "How high it is.", isOptional: true },
  ],
  options: [
    { name: "most", about: "How many bars there are at most. The smallest are added up.", otherwise: "20" },
    decimalOption,
  ],
  example: {
    file: "sales.csv",
    text: "name,amount\nMonday,120\nTuesday,95.5\nWednesday,143\n",
    options: {},
  },
};
