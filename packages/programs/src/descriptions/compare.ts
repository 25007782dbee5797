import type { ReadyDescription } from "../ready-description.ts";

export const compare: ReadyDescription = {
  name: "compare",
  version: "1.0",
  title: "Two lists compared",
  about:
    "Shows what's on both lists and what's on only one, such as who was invited and who came. Put the lists side by side into one table.",
  columns: [
    { name: "first", holds: "name", about: "One list." },
    { name: "second", holds: "name", about: "The other. It may be longer or shorter." },
  ],
  options: [],
  example: {
    file: "lists.csv",
    text: "first,second\nAda,Bela\nBela,Chidi\nDaria,ada\n",
    options: {},
  },
};
