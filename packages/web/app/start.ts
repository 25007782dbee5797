import { wantedLanguage } from "./shell/language.ts";

/** The translated apps, by the path of their catalog. */
const translated = import.meta.glob<typeof import("./main.tsx")>("../languages/*.po");

const language = wantedLanguage();
document.documentElement.lang = language;
const { mount } = await (translated[`../languages/${language}.po`] ?? (() => import("./main.tsx")))();
mount();
