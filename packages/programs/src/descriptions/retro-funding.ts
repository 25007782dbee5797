import type { ReadyDescription } from "../ready-description.ts";
import { amountOptions, overrideOptions, totalLineOption } from "./shared.ts";

export const retroFunding: ReadyDescription = {
  name: "retro-funding",
  version: "1.0",
  title: "Retroactive funding",
  about:
    "Rewards work that's already done. Each voter says what a project should get, and the vote in the middle counts, the median. So a few very high or low votes change little. The total is then divided in proportion.",
  columns: [
    { name: "voter", holds: "name", about: "Who votes. One vote for each project." },
    { name: "project", holds: "name", about: "What the vote is for." },
    {
      name: "amount",
      holds: "number",
      about: "What the voter thinks the project should get. Leave the line out to abstain.",
    },
  ],
  options: [
    { name: "total", holds: "number", about: "The money to divide." },
    { name: "quorum", about: "Votes that a project needs to get anything.", otherwise: "1" },
    { name: "least", holds: "number", about: "Projects with a lower median get nothing.", otherwise: "0" },
    ...amountOptions,
  ],
  example: {
    file: "votes.csv",
    text: "voter,project,amount\nAda,Library,500\nBela,Library,700\nChidi,Library,9000\nAda,Museum,300\nBela,Museum,400\nDaria,Archive,800\n",
    options: { total: "10000", quorum: "2" },
  },
};

export const retroFundingWithQuorum: ReadyDescription = {
  ...retroFunding,
  version: "1.1",
  options: [
    ...overrideOptions(retroFunding.options, { quorum: { otherwise: "1, but it asks before a single vote decides" } }),
    totalLineOption,
  ],
};
