import type { ReadyDescription } from "../ready-description.ts";
import { decimalOption, withTotalLine } from "./shared.ts";

export const totals: ReadyDescription = {
  name: "totals",
  version: "1.0",
  title: "Totals by group",
  about:
    "Adds up one column for each value of another, such as the hours of each person or the sales of each shop. Without amounts, it counts the lines.",
  columns: [
    { name: "group", holds: "name", about: "What belongs together: a person, a shop, a month." },
    { name: "amount", holds: "number", about: "What is added up.", isOptional: true },
  ],
  options: [decimalOption],
  example: {
    file: "hours.csv",
    text: "group,amount\nAda,7.5\nBela,8\nAda,6.25\nBela,-1\n",
    options: {},
  },
};

export const totalsWithDurations: ReadyDescription = {
  ...withTotalLine(totals),
  version: "1.3",
  columns: totals.columns.map((column) =>
    column.name === "amount" ? { ...column, about: "What is added up: numbers, or durations such as 7:30." } : column,
  ),
};
