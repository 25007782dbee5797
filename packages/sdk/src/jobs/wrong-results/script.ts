import { ownFiles, type Package } from "@quorate/core/internal";
import { readProject, toText } from "@quorate/sandbox/internal/project";

type Language = "javascript" | "lua" | "python" | "ruby" | "sqlite";

/** A script's own code, without its launcher, its dependencies and its comment lines. */
export type Script = { readonly language: Language; readonly code: string };

const SYNTAX: Readonly<Record<Language, { readonly file: RegExp; readonly comment: RegExp }>> = {
  javascript: { file: /\.[cm]?js$/i, comment: /^[ \t]*(\/\/|\/?\* ).*/gm },
  lua: { file: /\.lua$/i, comment: /^[ \t]*--.*/gm },
  python: { file: /\.py$/i, comment: /^[ \t]*#.*/gm },
  ruby: { file: /\.rb$/i, comment: /^[ \t]*#.*/gm },
  sqlite: { file: /\.sql$/i, comment: /^[ \t]*--.*/gm },
};

/** The package's program may be the script or its interpreter. Undefined for a compiled program. */
export function getLanguage({ manifest: { engine, program, shared } }: Package): Language | undefined {
  if (engine.name === "quickjs") return "javascript";

  const isInterpreter = shared?.[program] !== undefined;
  const languages = Object.keys(SYNTAX) as Language[];
  return languages.find((name) => (isInterpreter ? program.startsWith(`${name}-`) : SYNTAX[name].file.test(program)));
}

/** Undefined for a compiled program. */
export function readScript(pkg: Package): Script | undefined {
  const language = getLanguage(pkg);
  if (language === undefined) return undefined;

  const { file, comment } = SYNTAX[language];
  const inProject = readProject(pkg)?.project.files.filter(
    (each) => !each.isDependency && !each.path.endsWith(".json"),
  );
  const sources =
    inProject?.map(({ source }) => toText(source)) ??
    ownFiles(pkg)
      .filter((name) => file.test(name))
      .map((name) => new TextDecoder().decode(pkg.files.get(name)));
  return { language, code: sources.join("\n").replace(comment, "") };
}
