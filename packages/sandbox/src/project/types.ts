// What a launcher gets. Paths are absolute, in the sandbox, where the project is in `/project`.

/** Text, text as its lines, which people can read in a certificate, or other bytes. */
export type Content = string | readonly string[] | { readonly base64: string };

/** A file inside the launcher, so that the program's hash covers its content. */
export type CodeFile = {
  readonly path: string;
  /** Undefined for a dependency that is only sent in its compiled form. */
  readonly source?: Content | undefined;
  readonly isDependency?: true | undefined;
};

type Layout = {
  /** The program's file. */
  readonly entry: string;
  /** The working directory. Data files are named relative to it. */
  readonly cwd: string;
  /** Folders that may have no files. */
  readonly folders: readonly string[];
};

/** What the Python launcher is called with. */
export type PythonProject = Layout & {
  readonly language: "python";
  /** The name for `python -m`. Undefined for a script. */
  readonly module?: string | undefined;
  /** `sys.path`. The standard library comes just before the dependencies' folder. */
  readonly searchPath: readonly string[];
  readonly files: readonly CodeFile[];
};

/** What an ES module imports and exports. `request` is an index into `requests`, and the name `*` is a namespace. */
export type Bindings = {
  readonly requests: readonly string[];
  /** In the order of the module's setters. */
  readonly imports: readonly (readonly [request: number, name: string])[];
  /** `local` is an index into the module's getters. */
  readonly exports: readonly (readonly [name: string, local: number])[];
  readonly reexports: readonly (readonly [name: string, request: number, imported: string])[];
  readonly stars: readonly number[];
  /** Whether it has a top-level `await`. */
  readonly isAsync: boolean;
};

/** A module, or JSON that counts as code. */
export type JavaScriptFile = CodeFile & {
  /** What runs, if that isn't `source`. */
  readonly code?: Content | undefined;
  /** Only an ES module has them. */
  readonly bindings?: Bindings | undefined;
  /** Why it can't be compiled. That's thrown when it's loaded. */
  readonly error?: string | undefined;
  /** The files that its fixed specifiers resolve to. */
  readonly links?: readonly (readonly [kind: "import" | "require", specifier: string, path: string])[] | undefined;
  /** Added to its line numbers in stack traces, since the engine has no file names there. */
  readonly lineOffset?: number | undefined;
};

/** What the JavaScript launcher is called with. */
export type JavaScriptProject = Layout & {
  readonly language: "javascript";
  readonly files: readonly JavaScriptFile[];
};

/** All of a project but its data. */
export type Project = JavaScriptProject | PythonProject;
