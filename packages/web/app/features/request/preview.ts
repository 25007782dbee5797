// What a preview found out about one content of the form.

/** An estimate for a batch, from a sample of its tasks. */
export type Plan = {
  /** Tasks per job. */
  readonly perJob: number;
  /** How long one job takes on a computer like this one. */
  readonly seconds: number;
};

/** The latest preview's findings. */
export type Preview = {
  /** The content that they're about. */
  readonly key: string;
  /** Whether the content passed, or is sent without that. */
  readonly tried?: "ran" | "skipped" | undefined;
  readonly plan?: Plan | undefined;
};

/** One step of a preview, or the user's choice to do without. */
export type PreviewEvent =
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
    case "passed":
      return { ...preview, tried: "ran", plan: event.plan };
    case "skipped":
      return { ...preview, tried: event.isSkipped ? "skipped" : undefined, plan: undefined };
  }
}

/** Set in a stored preview that ran on another Python than its content chooses. */
type Moved = { readonly python?: { readonly runtime?: string | undefined } | undefined };

/** A draft's preview, as one record or in parts that can be about different contents. */
export type StoredPreview = Moved & {
  readonly preview?: (Preview & Moved) | undefined;
  readonly tried?: { readonly key: string; readonly how: Preview["tried"]; readonly plan?: Plan } | undefined;
  readonly fileNames?: unknown;
};

/** The findings that are about the content that could be paid for. */
export function readPreview({ preview, tried, python }: StoredPreview): Preview | undefined {
  if ((preview?.python ?? python)?.runtime !== undefined) return undefined;

  return preview ?? (tried && { key: tried.key, tried: tried.how, plan: tried.plan });
}
