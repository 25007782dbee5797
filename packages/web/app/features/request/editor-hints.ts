/** Something that a program can use. */
export type Hint = { readonly code: string; readonly about: string };

const all: Readonly<Record<string, readonly Hint[]>> = {
  javascript: [
    { code: "files.names()", about: "names of your files" },
    { code: 'files.text("table.csv")', about: "a file as text" },
    { code: 'files.bytes("photo.png")', about: "a file as bytes" },
    { code: "args", about: "your arguments" },
    { code: "input.text()", about: "the standard input" },
    { code: 'files.write("out.csv", text)', about: "a file beside the result" },
    { code: "console.error(value)", about: "for you alone, not in the result" },
  ],
  python: [
    { code: 'open("table.csv")', about: "a file of yours" },
    { code: 'pandas.read_csv("table.csv")', about: "a table, after import pandas" },
    { code: "sys.argv[1:]", about: "your arguments, after import sys" },
    { code: "print(value)", about: "writes the result" },
    { code: "print(value, file=sys.stderr)", about: "for you alone, not in the result" },
  ],
  ruby: [
    { code: 'File.read("table.csv")', about: "a file as text" },
    { code: 'CSV.read("table.csv", headers: true)', about: 'a table, after require "csv"' },
    { code: "ARGV", about: "your arguments" },
    { code: "STDIN.read", about: "the standard input" },
    { code: "puts value", about: "writes the result" },
    { code: "warn value", about: "for you alone, not in the result" },
  ],
  lua: [
    { code: 'io.open("table.csv"):read("a")', about: "a file as text" },
    { code: 'io.lines("table.csv")', about: "a file, line by line" },
    { code: "arg", about: "your arguments" },
    { code: 'io.read("a")', about: "the standard input" },
    { code: "print(value)", about: "writes the result" },
    { code: "io.stderr:write(text)", about: "for you alone, not in the result" },
  ],
  sqlite: [
    { code: "SELECT * FROM sales;", about: "writes the rows of sales.csv to the result" },
    { code: ":level", about: "the value of your argument named level" },
    { code: "ATTACH 'shop.db' AS shop;", about: "a database of yours" },
    { code: ".mode json", about: "writes the result as JSON" },
  ],
};

/** The hints for a language, named as in `@quorate/runtimes`, or `javascript`. */
export function getHints(language: string): readonly Hint[] {
  return all[language] ?? [];
}
