/// <reference types="vite/client" />

interface ImportMetaEnv {
  /** Language codes: English, and each language that has a catalog. */
  readonly LANGUAGES: readonly string[];
}
