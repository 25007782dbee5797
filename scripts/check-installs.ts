// Quorate isn't in a registry, where its name and scope may belong to others. So nothing of ours may fetch them there.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { checkMain } from "./lib/check.ts";
import { repositoryFiles } from "./lib/files.ts";
import { readManifest, root } from "./lib/workspace.ts";

const TEXT_FILE = /\.(md|[cm]?[jt]sx?|json|ya?ml|html|sh|sol|toml|po)$|Dockerfile$/;
const SKIPPED = /\/generated\/|^scripts\/check-installs\./;

/** One of our packages, by its name and not by a path. */
const NAME = String.raw`(?:quorate(?:-slim)?|@quorate/[\w-]+)(?![\w/-])`;
const WORDS = String.raw`(?: +[\w@./=^-]+)*?`;
const FETCHES = [
  String.raw`\b(?:npx|bunx|pnpx|npm (?:exec|x|create|init)|(?:pnpm|yarn) dlx)(?: +(?!--no-install)-[\w-]+)*[ =]${NAME}`,
  String.raw`\b(?:npm|pnpm|yarn|bun) (?:global )?(?:install|i|add|update)${WORDS} ${NAME}`,
  String.raw`(?:\bnpm:|unpkg\.com/|/npm/|esm\.sh/)${NAME}`,
].map((pattern) => new RegExp(pattern, "g"));

/** A warning quotes the command after these words. */
const WARNING = /\b(?:never|don't) (?:run|type|use) `$/i;

/** Finds what would fetch one of our packages from a registry. */
export function findRegistryFetches(path: string, text: string): readonly string[] {
  const commands = FETCHES.flatMap((pattern) => [...text.matchAll(pattern)])
    .filter(({ index }) => !WARNING.test(text.slice(0, index)))
    .map(([command]) => `"${command}" asks a registry: name a tarball, or write npx --no-install`);

  const isTemplate = /(^|\/)examples\/.*package\.json$/.test(path);
  const dependencies = isTemplate ? findRegistryDependencies(text) : [];
  return [...commands, ...dependencies, ...findMissingTarballs(text)].map((finding) => `${path}: ${finding}`);
}

function findRegistryDependencies(manifest: string): readonly string[] {
  const found = manifest.matchAll(new RegExp(`"(${NAME})": *"(?!file:)`, "g"));
  return Array.from(found, ([, name]) => `${name} must be a file: dependency`);
}

/** npm fetches the dependencies that a list of tarballs, such as `quorate-{abi,chain}-*.tgz`, leaves out. */
function findMissingTarballs(text: string): readonly string[] {
  return [...text.matchAll(/quorate-\{([\w,-]+)\}-\S*\.tgz/g)].flatMap(([, list = ""]) => {
    const listed = list.split(",");
    const needed = new Set(listed.flatMap(listOwnDependencies));
    return [...needed].filter((name) => !listed.includes(name)).map((name) => `the list of tarballs lacks ${name}`);
  });
}

function listOwnDependencies(name: string): readonly string[] {
  const { dependencies, optionalDependencies } = readManifest(join(root, "packages", name));
  return Object.keys({ ...dependencies, ...optionalDependencies }).flatMap(
    (dependency) => /^@quorate\/(.+)/.exec(dependency)?.[1] ?? [],
  );
}

await checkMain(import.meta.url, "Checks that no command, hint or template fetches Quorate from a registry.", () =>
  repositoryFiles()
    .filter((path) => TEXT_FILE.test(path) && !SKIPPED.test(path))
    .flatMap((path) => findRegistryFetches(path, readFileSync(join(root, path), "utf8"))),
);
