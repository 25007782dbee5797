import type { ProgramDescription } from "../program.ts";

export const draw: ProgramDescription = {
  name: "draw",
  version: "1.0",
  title: "Fair draw",
  about:
    "Picks winners from a list by a number nobody could choose. First the list is fixed for all to see. Only then does the number come, so nobody can know who wins. Anybody can repeat the draw. You still have to trust that the right names are on the list.",
  columns: [{ name: "name", holds: "name", about: "Who or what takes part. List each name once." }],
  options: [
    {
      name: "seed",
      about:
        "The number that nobody could choose: 64 digits of 0 to 9 and a to f. Say which one will count when you publish the list's SHA-256: the hash of a later block, or a later round of the drand beacon. Whoever makes a block can try out several hashes, so use drand if the prize is large.",
      comesLater: "number",
    },
    { name: "from", about: "Where the seed comes from, so that others can look it up.", comesLater: "source" },
    { name: "seats", about: "How many win.", otherwise: "1" },
  ],
  example: {
    file: "list.csv",
    text: "name\nAda\nBela\nChidi\nDaria\nEmil\n",
    options: {
      seats: "2",
      seed: "fc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587",
      from: "drand quicknet, round 657413",
    },
  },
};
