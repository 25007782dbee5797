import type { CollectedProject } from "./collect-project.ts";
import { ROOT } from "./layout.ts";

/** A function's own text starts on this line of what `new Function` compiles. */
const FIRST_LINE = 3;

/** The interpreter's own `time.localtime` causes it, whenever a log line has a time. */
const LOGGING_WARNING = /^<frozen library>\/logging\/\S+ FutureWarning: functools\.partial .*\n/gm;

/** Gives a JavaScript project's stack traces its files and lines, and leaves out what only the sandbox causes. */
export function withFileNames(diagnostics: string, { project, layout }: CollectedProject): string {
  if (layout.language === "python") return diagnostics.replaceAll(LOGGING_WARNING, "");
  if (project.language !== "javascript" || layout.language !== "javascript") return diagnostics;

  return diagnostics
    .replaceAll(/^ +at .*\((quorate-(project|script)\.js:|native\)).*\n?/gm, "")
    .replaceAll(/<input>:(\d+):\d+/g, (_, number: string) => {
      const line = Number(number) - FIRST_LINE + 1;
      const file = project.files.findLast(({ lineOffset = Infinity }) => lineOffset < line);
      return file === undefined
        ? `line ${line}, in a library`
        : `${file.path.slice(ROOT.length + 1)}:${line - (file.lineOffset as number)}`;
    });
}
