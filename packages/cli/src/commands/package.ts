import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { FatalError, ownFiles, shellWord } from "@quorate/core/internal";
import type { Command } from "commander";
import { chooseToken } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import { showPrices } from "../job/request/terms.ts";
import { previewJob } from "../job/result/preview-job.ts";
import { loadPackage } from "../package/load-package.ts";
import { checkStartup } from "../package/preview.ts";
import { examples, findProject, PROJECT_FILE, type Project, resolveInside } from "../package/project.ts";

/** `quorate package`: creates, builds and tests projects, which hold a program, its data and its limits. */
export function packageCommand(command: Command): void {
  command
    .command("init [folder]")
    .description("start from a working example. Without a folder, list the examples")
    .option("--like <example>", "example to start from, or a language such as python or rust", "weather")
    .action(
      action(async ({ output }, folder: string | undefined, { like }: { readonly like: string }) => {
        const folders = readdirSync(examples, { withFileTypes: true }).filter((entry) => entry.isDirectory());
        const known = folders.map(({ name }) => name).sort();
        const list = known.map((name) => ({ name, ...(findProject(join(examples, name)) as Project) }));
        if (folder === undefined) {
          const width = Math.max(...known.map(({ length }) => length));
          output.result({ examples: list.map(({ name, title }) => ({ name, title })) }, [
            ...list.map(({ name, title }) => `${name.padEnd(width)}  ${title}`),
            "",
            "Start with one: quorate package init FOLDER --like NAME",
          ]);
          return;
        }
        // Titles begin with the language.
        const example = list.findLast(({ name, title = "" }) =>
          [name, title.toLowerCase().split(/\W/)[0]].includes(like.toLowerCase()),
        );
        if (example === undefined)
          throw new FatalError("USAGE_PROJECT", `There is no example ${like}. See: quorate package init`);
        if (existsSync(folder) && readdirSync(folder).length > 0)
          throw new FatalError("USAGE_PROJECT", `${folder} isn't empty. Choose a new folder.`);
        cpSync(join(examples, example.name), folder, { recursive: true });
        const name = shellWord(folder);
        const isBuilt = existsSync(join(folder, example.program));
        output.result({ folder, files: readdirSync(folder) }, [
          `${folder} has ${readdirSync(folder).join(", ")}.`,
          ...(isBuilt ? [] : [`Build it first: quorate package build ${name}`]),
          `Run it here, for free: quorate package run ${name}`,
          `Let providers run it: quorate job run ${name} --price AMOUNT`,
        ]);
      }),
    );

  command
    .command("build [path]")
    .description(`build a program folder from its ${PROJECT_FILE}, or bundle a .js or .ts file with its imports`)
    .option("--out <file>", "bundle output path for a single file (default: its name with .bundle.js)")
    .action(
      action(async ({ output }, path: string = ".", { out }: { readonly out?: string }) => {
        const { buildProject, bundleProgram } = await import("../package/build-program.ts");
        const project = findProject(path);
        const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
        if (project === undefined && !isFile) throw noProject(path);
        const target =
          project === undefined ? (out ?? path.replace(/(\.\w+)?$/, ".bundle.js")) : await buildProject(path, project);
        if (project === undefined) await bundleProgram(path, target);
        const { size } = statSync(target);
        output.result({ file: target, bytes: size }, [`${target}, ${size} bytes`]);
      }),
    );

  command
    .command("run [folder]")
    .description("run the program locally for free, and compare the result with the expected one")
    .option("--out <file>", "write the result to a file")
    .action(
      action(async (context, folder: string = ".", options: { readonly out?: string }) => {
        const project = findProject(folder);
        if (project === undefined) throw noProject(folder);
        const result = await previewJob(context, folder, options);
        if (project.expected === undefined) return;
        const expected = resolveInside(folder, project.expected, true);
        const isThere = existsSync(expected);
        if (!isThere || !readFileSync(expected).equals(result)) {
          const found = isThere ? `The result differs from ${expected}.` : `There is no ${expected} yet.`;
          throw new FatalError(
            "RESULT_UNEXPECTED",
            `${found} If this one is right: quorate package run ${shellWord(folder)} --out ${shellWord(expected)}`,
          );
        }
        context.output.step(`the result matches ${project.expected}`);
      }),
    );

  command
    .command("inspect [path]")
    .description("show what providers would get: files, sizes and limits")
    .action(
      action(async (context, path: string = ".") => {
        const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
        if (isFolder && findProject(path) === undefined) throw noProject(path);
        const pkg = await loadPackage(path, {}, context.home, true);
        await checkStartup(pkg, context.signal);
        const { engine, limits } = pkg.manifest;
        const files = ownFiles(pkg).map((name) => {
          const bytes = pkg.files.get(name) as Uint8Array;
          return { name, bytes: bytes.length, sha256: createHash("sha256").update(bytes).digest("hex") };
        });
        const mebibytes = (bytes: number): string => `${Math.round(bytes / 1_048_576)} MiB`;
        const width = Math.max(...files.map(({ name }) => name.length));
        context.output.result({ engine, limits, files }, [
          ...files.map(
            ({ name, bytes, sha256 }) => `${name.padEnd(width)}  ${String(bytes).padStart(9)} bytes  SHA-256 ${sha256}`,
          ),
          `It can start with ${engine.name} ${engine.version}, and has ${limits.wallTimeMs / 1_000} s, ` +
            `${mebibytes(limits.memoryBytes)} of memory and ${mebibytes(limits.outputBytes)} of output.`,
        ]);
      }),
    );

  command
    .command("price [path]")
    .description("show what each provider would charge")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(
      action(async (context, path: string = ".", { token }: { readonly token?: string }) => {
        const pkg = await loadPackage(path, {}, context.home, true);
        await showPrices(context, pkg, await chooseToken(context, token));
      }),
    );
}

function noProject(path: string): FatalError {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return new FatalError(
    "USAGE_PROJECT",
    isFile
      ? `${path} is a file, and a package is a folder. To run a file: quorate job preview ${shellWord(path)}`
      : `${path} isn't a folder with a ${PROJECT_FILE}. Start from an example with quorate package init FOLDER`,
  );
}
