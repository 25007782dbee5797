import type { ReadyDescription } from "../ready-description.ts";
import { decimalOption } from "./shared.ts";

export const statistics: ReadyDescription = {
  name: "statistics",
  version: "1.0",
  title: "Statistics of a column",
  about: "Average, median, quartiles, lowest, highest and standard deviation of a column of numbers.",
  columns: [{ name: "value", holds: "number", about: "The numbers. Empty cells are left out." }],
  options: [decimalOption],
  example: {
    file: "values.csv",
    text: "value\n2\n4\n4\n5\n10\n",
    options: {},
  },
};
