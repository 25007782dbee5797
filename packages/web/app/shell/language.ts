/** Codes of the languages that the app was built in. */
export const languages: readonly string[] = import.meta.env.LANGUAGES;

const KEY = "language";

/** The visitor's chosen language, else the first browser language that the app supports, else English. */
export function wantedLanguage(): string {
  const wanted = [chosen(), ...navigator.languages.map((tag) => tag.replace(/-.*/, ""))];
  return wanted.find((code) => languages.includes(code ?? "")) ?? "en";
}

function chosen(): string | undefined {
  try {
    return localStorage.getItem(KEY) ?? undefined;
  } catch {
    // Storage is blocked for this site.
    return new URLSearchParams(location.search).get(KEY) ?? undefined;
  }
}

/** Saves the visitor's choice and reloads the page in that language. */
export function chooseLanguage(code: string): void {
  try {
    localStorage.setItem(KEY, code);
    location.reload();
  } catch {
    location.search = `?${KEY}=${code}`;
  }
}
