/** A column of the table that a program reads. */
export type ProgramColumn = {
  /** As its first line has it, in small letters. */
  readonly name: string;
  /** What stands in it. */
  readonly about: string;
  /** The table may lack it. */
  readonly isOptional?: true;
  /**
   * What its cells hold. Ready programs always say it; a program that somebody published may not.
   *
   * - `name`: text that identifies a person or thing, compared by `nameKey`. It stays as written, also if it looks like
   *   a number.
   * - `period`: a name that is usually a year, month or day.
   * - `address`: `0x` and 40 hex digits.
   * - `number`: a decimal number. `integer`: digits only.
   * - `text`: anything else.
   */
  readonly holds?: "text" | "name" | "period" | "address" | "number" | "integer";
  /** It belongs to a numbered series: the program reads every column named `1`, `2`, … up to this number. */
  readonly seriesUpTo?: number;
};

/** A setting of a program, which gets it as the argument `name=value`. */
export type ProgramOption = {
  readonly name: string;
  /** What it decides, and how it is written. */
  readonly about: string;
  /** What holds when it is left out. Without one it has to be given. */
  readonly otherwise?: string;
  /** Nobody may know it before the table is fixed: a number of 64 hex digits, or the words for where it comes from. */
  readonly comesLater?: "number" | "source";
  /**
   * Set where the value has to do with the input.
   *
   * - `number`: a decimal number, which the setting `decimal` also applies to.
   * - `columns`: text that names further columns, all of numbers.
   * - `file`: the name of a further file in the package, a table with the same columns.
   */
  readonly holds?: "number" | "columns" | "file";
};

/** What people are told of a program before they use it. */
export type ProgramDescription = {
  /** Small letters and dashes. */
  readonly name: string;
  /** Two numbers with a point between them. */
  readonly version: string;
  readonly title: string;
  /** A paragraph for people who don't write programs. */
  readonly about: string;
  readonly columns: readonly ProgramColumn[];
  readonly options: readonly ProgramOption[];
  /** File formats that it reads in place of a table. Such a file has to reach it unchanged: see `nativeFormat`. */
  readonly formats?: readonly "blt"[];
  /** A table that it takes, with settings. */
  readonly example: {
    readonly file: string;
    readonly text: string;
    readonly options: Readonly<Record<string, string>>;
  };
};

/** A ready program. A published version never changes. */
export type Program = ProgramDescription & {
  /** Of its file, in hex: what `sha256sum` prints. */
  readonly sha256: string;
  /** Loads its file, which is JavaScript for the engine `quickjs`. */
  readonly source: () => Promise<string>;
};
