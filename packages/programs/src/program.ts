/** A column of the table that a program reads. */
export type ProgramColumn = {
  /** Its heading, in lowercase. */
  readonly name: string;
  /** A description of its contents. */
  readonly about: string;
  /** The table may omit it. */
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

/** A program's setting, passed as the argument `name=value`. */
export type ProgramOption = {
  readonly name: string;
  /** What it controls, and its format. */
  readonly about: string;
  /** The default. Without one, the setting is required. */
  readonly otherwise?: string;
  /** It must stay unknown until the table is fixed: a seed of 64 hex digits, or the description of its source. */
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

/** A program's user-facing description. */
export type ProgramDescription = {
  /** Lowercase letters and hyphens. */
  readonly name: string;
  /** `major.minor`. */
  readonly version: string;
  readonly title: string;
  /** A paragraph for non-programmers. */
  readonly about: string;
  readonly columns: readonly ProgramColumn[];
  readonly options: readonly ProgramOption[];
  /** File formats that it reads instead of a table. Such a file must reach it unchanged: see `nativeFormat`. */
  readonly formats?: readonly "blt"[];
  /** An example table with settings. */
  readonly example: {
    readonly file: string;
    readonly text: string;
    readonly options: Readonly<Record<string, string>>;
  };
};

/** A ready program. A published version never changes. */
export type Program = ProgramDescription & {
  /** Its file's SHA-256 in hex, as `sha256sum` prints it. */
  readonly sha256: string;
  /** The most lines of data in a table. Only the newest version of a ready program states it. */
  readonly maxLines?: number;
  /** Loads its file, which is JavaScript for the engine `quickjs`. */
  readonly source: () => Promise<string>;
};
