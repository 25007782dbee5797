export type Form = { readonly name: string; readonly birthDate: string; readonly documentNumber: string };

const MAX_AGE_YEARS = 120;

/** Reads the application form, with an error for each field that can't be right. */
export function readForm(body: Record<string, unknown> = {}): { form: Form; errors: Partial<Form> } {
  const read = (field: keyof Form): string => (typeof body[field] === "string" ? body[field].trim() : "");
  const form = { name: read("name"), birthDate: read("birthDate"), documentNumber: read("documentNumber") };
  const birthDateError = checkBirthDate(form.birthDate);

  const errors = {
    ...(form.name === "" && { name: "Enter your name as it's written on your ID." }),
    ...(birthDateError && { birthDate: birthDateError }),
    ...(form.documentNumber === "" && { documentNumber: "Enter this number." }),
  };
  return { form, errors };
}

/** The kind of number that the data provider has on file. */
export async function fetchIdentifier(providerUrl: string | undefined): Promise<string | undefined> {
  // Only the local market has no URL.
  if (providerUrl === undefined) return "tax number";

  const response = await fetch(`${providerUrl.replace(/\/$/, "")}/v1/info`, { signal: AbortSignal.timeout(10_000) });
  if (!response.ok) throw new Error(`The data provider answered with HTTP ${response.status}.`);
  return ((await response.json()) as { identifier?: string }).identifier;
}

function checkBirthDate(text: string): string | undefined {
  const [date, now] = [new Date(text), new Date()];
  // `Date` turns February 30 into March 2.
  if (date.toJSON()?.slice(0, 10) !== text) return "Enter your birth date, with its day, month and year.";
  if (date > now) return "This date is in the future. Check the year.";
  if (date.getUTCFullYear() < now.getUTCFullYear() - MAX_AGE_YEARS)
    return `This date is over ${MAX_AGE_YEARS} years ago. Enter all four digits of the year.`;
  return undefined;
}
