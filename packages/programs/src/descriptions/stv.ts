import type { ReadyDescription } from "../ready-description.ts";
import { overrideOptions, totalLineOption } from "./shared.ts";

export const stv: ReadyDescription = {
  name: "stv",
  version: "1.0",
  title: "Single transferable vote",
  about:
    "Elects several people from ranked ballots. If your first choice has more votes than needed, or drops out, your vote moves on to your next choice. It's counted by Meek's method, exactly as the Reference Meek Rule of the Proportional Representation Foundation says, with 9 decimal places.",
  columns: [
    {
      name: "1",
      holds: "name",
      seriesUpTo: 50,
      about: "First choice: a candidate's name, spelled the same on every ballot. One line is one ballot.",
    },
    {
      name: "2",
      holds: "name",
      seriesUpTo: 50,
      about: "Second choice, and so on up to column 50. Empty cells and repeated names are skipped.",
      isOptional: true,
    },
    { name: "ballots", holds: "integer", about: "How many ballots look like this line.", isOptional: true },
  ],
  options: [
    { name: "seats", about: "How many people are elected." },
    {
      name: "withdrawn",
      about: "Candidates who are no longer standing, with semicolons between them.",
      otherwise: "nobody",
    },
    {
      name: "ties",
      about: "Draw lots before the count: who leaves first if candidates are tied, with semicolons between them.",
      otherwise: "the count stops at a tie",
    },
  ],
  example: {
    file: "ballots.csv",
    text: "ballots,1,2,3\n4,Ada,Bela,\n3,Bela,Chidi,Ada\n2,Chidi,Daria,\n1,Daria,Chidi,Bela\n",
    options: { seats: "2" },
  },
};

export const stvWithBlt: ReadyDescription = {
  ...stv,
  version: "1.1",
  about:
    "Elects several people from ranked ballots, given as a table or as a BLT file. If your first choice has more votes than needed, or drops out, your vote moves on to your next choice. It's counted by the Reference Meek Rule of the Proportional Representation Foundation, or by the rule of Scottish council elections.",
  options: [
    ...overrideOptions(stv.options, { seats: { otherwise: "what the BLT file says. A table needs this setting" } }),
    { name: "method", about: "How votes are counted: meek or scottish.", otherwise: "meek" },
    totalLineOption,
  ],
  formats: ["blt"],
};

export const stvWithCandidates: ReadyDescription = {
  ...stv,
  version: "1.2",
  about:
    "Elects people from ranked ballots. If your first choice has more votes than needed, or drops out, your vote moves on to your next choice. The candidates and all rules are fixed beforehand, so no ballot can stop the count. It's counted by the Reference Meek Rule of the Proportional Representation Foundation, or by the rule of Scottish council elections.",
  columns: [
    { name: "1", holds: "name", seriesUpTo: 100, about: "First choice: a candidate's name. One line is one ballot." },
    {
      name: "2",
      holds: "name",
      seriesUpTo: 100,
      about: "Second choice, and so on up to column 100.",
      isOptional: true,
    },
    {
      name: "ballots",
      holds: "number",
      about: "The line's weight, or how many ballots look like it.",
      isOptional: true,
    },
  ],
  options: [
    { name: "candidates", about: "Everyone who can be elected, with semicolons between them." },
    { name: "seats", about: "How many people are elected." },
    {
      name: "ties",
      about: "Who leaves first if candidates are tied, with semicolons between them. Draw this order by lot.",
      otherwise: "the order of the candidates",
    },
    { name: "method", about: "How votes are counted: meek or scottish.", otherwise: "meek" },
    ...stv.options.filter(({ name }) => name === "withdrawn"),
    {
      name: "equal-ranks",
      about: "What happens at a rank that several candidates share: end the ballot, or skip the rank.",
      otherwise: "end",
    },
    {
      name: "skipped-ranks",
      about: "How many ranks in a row a ballot may skip before it ends: a number, or unlimited.",
      otherwise: "1",
    },
    {
      name: "other-text",
      about: "What happens at a choice that isn't a candidate: skip it, or end the ballot.",
      otherwise: "skip",
    },
    {
      name: "weighted-ballots",
      about: "Whether certificates show weighted ballots, which can identify voters: hidden or public.",
      otherwise: "hidden",
    },
  ],
  example: {
    ...stv.example,
    text: "1,2,3\nAda,Bela,\nAda,Bela,\nAda,Chidi,\nBela,Chidi,Ada\nBela,Ada,\nChidi,Daria,\nDaria,Bela,Chidi\nAbstain,,\n",
    options: { candidates: "Ada; Bela; Chidi; Daria", seats: "2", ties: "Chidi; Ada; Daria; Bela" },
  },
};
