import { installPolyfills } from "@quorate/core/internal";
import { wantedLanguage } from "./shell/language.ts";

/** The translated apps, by the path of their catalog. */
const translated = import.meta.glob<typeof import("./main.tsx")>("../languages/*.po");

// Every supported browser has these. `start-failure.js` tells the others what they need.
if (!("isWellFormed" in String.prototype && "timeout" in AbortSignal)) throw new TypeError("This browser is too old.");
installPolyfills();

const language = wantedLanguage();
document.documentElement.lang = language;
const { mount } = await (translated[`../languages/${language}.po`] ?? (() => import("./main.tsx")))();
mount();
