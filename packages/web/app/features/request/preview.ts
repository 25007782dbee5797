// What a preview found out about one content of the form. It's one record, because a preview passes only with the file
// names and the Python that it ran with.

/** The runtime that a preview fell back to, and what it says about the versions. */
export type PythonChoice = { readonly runtime?: string | undefined; readonly warning?: string | undefined };

/** An estimate for a batch, from a sample of its tasks. */
export type Plan = {
  /** Tasks per job. */
  readonly perJob: number;
  /** How long one job takes on a computer like this one. */
  readonly seconds: number;
};

/** The files that keep their spaces. */
export type FileNames = { readonly kept: readonly string[]; readonly isGuess: boolean };

/** The latest preview's findings. */
export type Preview = {
  /** The content that they're about. */
  readonly key: string;
  readonly fileNames?: FileNames | undefined;
  /** For a script that chooses no version of Python. */
  readonly python?: PythonChoice | undefined;
  /** Whether the content passed, or is sent without that. */
  readonly tried?: "ran" | "skipped" | undefined;
  readonly plan?: Plan | undefined;
};

/** One step of a preview, or the user's choice to do without. */
export type PreviewEvent =
  | { readonly type: "named"; readonly fileNames: FileNames }
  | { readonly type: "compared"; readonly python: PythonChoice }
  | { readonly type: "passed"; readonly plan: Plan | undefined }
  | { readonly type: "skipped"; readonly isSkipped: boolean };

/** The preview, if it's of this content. */
export function findPreview(preview: Preview | undefined, key: string | undefined): Preview | undefined {
  return preview?.key === key ? preview : undefined;
}

/** Adds a finding. Those about another content are dropped. */
export function updatePreview(before: Preview | undefined, key: string, event: PreviewEvent): Preview {
  const preview = findPreview(before, key) ?? { key };

  switch (event.type) {
    case "named":
      return { ...preview, fileNames: event.fileNames };
    case "compared":
      // It may have passed on the other version.
      return {
        ...preview,
        python: event.python,
        tried: preview.tried === "ran" ? undefined : preview.tried,
        plan: undefined,
      };
    case "passed":
      return { ...preview, tried: "ran", plan: event.plan };
    case "skipped":
      return { ...preview, tried: event.isSkipped ? "skipped" : undefined, plan: undefined };
  }
}

/** A preview that a draft has stored in three parts, which can be about different contents. */
export type SplitPreview = {
  readonly tried?: { readonly key: string; readonly how: Preview["tried"]; readonly plan?: Plan } | undefined;
  readonly fileNames?: (FileNames & { readonly key: string }) | undefined;
  readonly python?: (PythonChoice & { readonly key: string }) | undefined;
};

/** Joins the parts that are about the content that could be paid for. */
export function joinPreview({ tried, fileNames, python }: SplitPreview): Preview | undefined {
  const key = (tried ?? python ?? fileNames)?.key;
  if (key === undefined) return undefined;

  return {
    key,
    fileNames: fileNames?.key === key ? fileNames : undefined,
    python: python?.key === key ? python : undefined,
    tried: tried?.how,
    plan: tried?.plan,
  };
}
