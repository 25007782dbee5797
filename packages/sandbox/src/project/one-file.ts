// A one-file script stays a file of its package, so that readers see it under its own name. Its launcher is a shared
// file, as an interpreter is: no certificate and no order has to carry it.
import { type Engine, type Package, type SharedFile, shareFile, utf8 } from "@quorate/core/internal";
import { PYTHON_LAUNCHER } from "../generated/launchers.ts";
import { JAVASCRIPT_FILE_LAUNCHER, PYTHON_FILE_CALL } from "../generated/one-file-launchers.ts";
import { ONE_FILE_LAUNCHERS } from "../internal/launcher-files.ts";
import type { Project } from "./types.ts";

type Language = Project["language"];

type Launcher = { readonly bytes: Uint8Array; readonly shared: SharedFile };

/** The engines that the launchers run on. Published rules hashes name them, so they never change. */
export const PROJECT_ENGINES: Readonly<Record<Language, Engine>> = {
  javascript: { name: "quickjs", version: "0.32.0+10" },
  python: { name: "wasi-p1", version: "1.5.0" },
};

const launchers: Partial<Record<Language, Launcher>> = {};

/** Makes the launcher a package's program, and the script its first argument. */
export function withLauncher(language: Language, { manifest, files }: Package): Package {
  const name = ONE_FILE_LAUNCHERS[language];
  const { bytes, shared } = getLauncher(language);
  return {
    manifest: {
      ...manifest,
      program: name,
      args: [manifest.program, ...manifest.args],
      shared: { ...manifest.shared, [name]: shared },
    },
    files: new Map([...files, [name, bytes]]),
  };
}

/** Returns a shared file if it's one of these launchers. */
export function findLauncher({ cid }: SharedFile): Uint8Array | undefined {
  return [getLauncher("javascript"), getLauncher("python")].find(({ shared }) => shared.cid === cid)?.bytes;
}

function getLauncher(language: Language): Launcher {
  if (launchers[language] === undefined) {
    const bytes = utf8(language === "python" ? PYTHON_LAUNCHER + PYTHON_FILE_CALL : JAVASCRIPT_FILE_LAUNCHER);
    launchers[language] = { bytes, shared: shareFile(bytes).shared };
  }
  return launchers[language];
}
