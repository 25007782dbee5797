/// <reference types="vite/client" />

interface ImportMetaEnv {
  /** Codes of the languages that there is a catalogue for, and English. */
  readonly LANGUAGES: readonly string[];
}
