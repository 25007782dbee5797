import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import react from "@vitejs/plugin-react";
import { type BuildEnvironmentOptions, defineConfig, normalizePath, type Plugin, type UserConfig } from "vite";
import { documentation } from "./documentation.ts";
import { inEveryLanguage, languageOf, languages } from "./languages/plugin.ts";
import { interpreterNotices, LICENSES_PAGE } from "./notices.ts";
import { sourceArchive } from "./source-archive.ts";
import { contentPolicy } from "./src/serve/policy.ts";

/** Puts the policy into the built page: many static hosts set no headers. */
const policyInPage: Plugin = {
  name: "policy-in-page",
  apply: "build",
  transformIndexHtml: () => [
    {
      tag: "meta",
      attrs: {
        "http-equiv": "Content-Security-Policy",
        content: Object.entries(contentPolicy)
          .map(([name, sources]) => [name, ...sources].join(" "))
          .join("; "),
      },
      injectTo: "head-prepend",
    },
  ],
};

/** With forward slashes on Windows too, like the ids of modules. */
const here = (file: string): string => normalizePath(join(import.meta.dirname, file));

/** What the entry needs to choose a language. */
const CHOOSER = /\/app\/(start|shell\/language)\.ts$|\.html$/;

/** Small modules of every page that signs. They import only each other and the first screen, and compress better as one. */
const SIGNING = [
  /(?<!node_modules.*)\/node_modules\/@noble\/curves\/(utils|abstract\/(curve|modular))\.js$/,
  /\/core\/src\/(async\/mutex|crypto\/padding)\.ts$/,
  /\/chain\/src\/(rollup-fees|timeouts)\.ts$/,
  /\/sdk\/src\/chain\/actions\/get-(authorization|job|standing)\.ts$/,
  /\/sdk\/src\/common\/(encode-files|run-time)\.ts$/,
  /\/sdk\/src\/chain\/(reading\/(confirmed-block|find-log|head|observed)|sending\/(await-visible|find-receipt))\.ts$/,
  /\/core\/src\/(packaging\/(package|spaced-names)|protocol\/(commitment|request|settlement))\.ts$/,
];

/**
 * The first screen comes in a few files instead of a hundred: one that all languages share, and one in the reader's. The app is named as
 * an entry so that its modules count as initial. Styles and icons of the other pages are too small for files of their own.
 */
const firstScreenChunks: NonNullable<BuildEnvironmentOptions["rolldownOptions"]> = {
  input: [here("index.html"), ...inEveryLanguage(here("app/main.tsx"))],
  preserveEntrySignatures: "allow-extension",
  output: {
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [
        { name: (id) => (CHOOSER.test(id) ? null : (languageOf(id) ?? "shared")), tags: ["$initial"] },
        { name: "looks", test: /\.module\.css$|\/lucide-react\// },
        { name: "signing", test: (id) => SIGNING.some((pattern) => pattern.test(id)) },
        { name: "table-text", test: /\/tables\/src\/(internal\/split-csv|write-table|printed-json)\.ts$/ },
      ],
    },
  },
};

/** Files of public data sets, which the package's exports do not name. */
const datasets: string = `${normalizePath(dirname(dirname(createRequire(import.meta.url).resolve("vega-datasets"))))}/data/`;

/** URLs are relative, so the built site works in any folder on any host. */
const config: UserConfig = defineConfig({
  root: import.meta.dirname,
  base: "./",
  plugins: [react(), policyInPage, documentation, languages, sourceArchive, interpreterNotices],
  resolve: {
    alias: [
      { find: /^vega-datasets\/data\//, replacement: datasets },
      // The loader of scripts needs nothing else of Node.
      { find: "node:path", replacement: "path-browserify" },
      { find: "@walletconnect/ethereum-provider", replacement: here("app/connection/wallet-connect-provider.ts") },
    ],
    // WalletConnect pins an older version.
    dedupe: ["viem"],
  },
  css: { transformer: "lightningcss" },
  build: {
    outDir: "site",
    emptyOutDir: true,
    target: "es2022",
    // Safe reads manifest.json.
    manifest: "chunks.json",
    // License notices of the bundled code.
    license: { fileName: LICENSES_PAGE },
    // scripts/web.ts limits the sizes instead.
    chunkSizeWarningLimit: Number.POSITIVE_INFINITY,
    assetsInlineLimit: 0,
    rolldownOptions: firstScreenChunks,
  },
  worker: { format: "es" },
});

export default config;
