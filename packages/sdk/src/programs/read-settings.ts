type WithSettings = { readonly settings?: Readonly<Record<string, string | number | undefined>> | undefined };

/** A program gets its settings as text, so `winners: 3` and `winners: "3"` are the same call. */
export function readSettings({ settings = {} }: WithSettings): Record<string, string> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}
