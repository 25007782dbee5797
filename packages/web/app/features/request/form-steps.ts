/** A part of the form, marked with `data-step`. */
export type FormStep = "data" | "program" | "mapping" | "settings" | "link" | "draw" | "lock" | "preview" | "providers";

/** What keeps a job from being sent. Without a step, the user only has to wait. */
export type Obstacle = { readonly label: string; readonly step?: FormStep };

/** Scrolls to a step, and focuses it, or the field in it that is invalid or still empty. */
export function goToStep(step: FormStep): void {
  const part = document.querySelector<HTMLElement>(`[data-step=${step}]`);
  if (part === null) return;

  const fields = [...part.querySelectorAll<HTMLInputElement>("input[type=text],textarea")];
  const invalid = fields.find((field) => field.hasAttribute("aria-invalid"));
  const empty = fields.find((field) => field.value === "" && field.closest("[hidden]") === null);

  // A disclosure opens for this event, as it does for a search in the page.
  invalid?.closest("[hidden]")?.dispatchEvent(new Event("beforematch"));
  part.tabIndex = -1;
  part.scrollIntoView();
  (invalid ?? empty ?? part).focus();
}
