import type { ReadyDescription } from "../ready-description.ts";
import { amountOptions } from "./shared.ts";

export const quadraticFunding: ReadyDescription = {
  name: "quadratic-funding",
  version: "1.0",
  title: "Quadratic funding",
  about:
    "Divides a pool of money among projects that people gave to. The number of people counts more than the size of their gifts: 100 people with 1 each bring far more from the pool than one person with 100. It can't tell if one person gave under several names, so check the donors first.",
  columns: [
    { name: "project", holds: "name", about: "Who gets the money." },
    { name: "donor", holds: "name", about: "Who gave it. Several gifts from one donor to a project count as one." },
    { name: "amount", holds: "number", about: "How much was given." },
  ],
  options: [
    { name: "pool", holds: "number", about: "The money to divide. All of it is paid out, unless the cap prevents it." },
    {
      name: "cap",
      holds: "number",
      about: "The most that one project can get from the pool.",
      otherwise: "the whole pool",
    },
    ...amountOptions,
  ],
  example: {
    file: "gifts.csv",
    text: "project,donor,amount\nPlayground,Ada,5\nPlayground,Bela,5\nPlayground,Chidi,10\nFountain,Daria,200\nFountain,Ada,1\n",
    options: { pool: "1000" },
  },
};
