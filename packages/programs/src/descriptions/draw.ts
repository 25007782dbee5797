import type { ReadyDescription } from "../ready-description.ts";
import { withTotalLine } from "./shared.ts";

export const draw: ReadyDescription = {
  name: "draw",
  version: "1.0",
  title: "Fair draw",
  about:
    "Picks winners from a list by a random number. If the list is locked first and the number comes from a public source afterward, the organizer can't steer the draw. Anybody can repeat it. You still have to trust that the right names are on the list.",
  columns: [{ name: "name", holds: "name", about: "Who or what takes part. List each name once." }],
  options: [
    {
      name: "seed",
      about:
        "The random number: 64 digits of 0 to 9 and a to f. If you type it, nothing checks where it comes from, and the certificate says so.",
      comesLater: "number",
    },
    { name: "from", about: "Where a typed number comes from, so that others can look it up.", comesLater: "source" },
    { name: "seats", about: "How many win.", otherwise: "1" },
  ],
  example: {
    file: "list.csv",
    text: "name\nAda\nBela\nChidi\nDaria\nEmil\n",
    options: {
      seats: "2",
      seed: "fc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587",
      from: "an example",
    },
  },
};

export const weightedDraw: ReadyDescription = {
  ...withTotalLine(draw),
  columns: [
    ...draw.columns,
    {
      name: "tickets",
      holds: "integer",
      about: "How many chances a name has. Nobody wins twice. Without this column, everybody has one.",
      isOptional: true,
    },
  ],
};

export const drawWithPurchases: ReadyDescription = {
  ...weightedDraw,
  version: "1.3",
  columns: weightedDraw.columns.map((column) =>
    column.name === "name" ? { ...column, about: "Who or what takes part." } : column,
  ),
  options: [
    ...weightedDraw.options,
    {
      name: "twice",
      about: "What happens to a name with several lines: refuse, or add if their tickets are added up.",
      otherwise: "refuse",
    },
  ],
};
